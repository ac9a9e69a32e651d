/// Additional shred sources besides Turbine and repair, and statistics on which source is fastest.
/// Start with [ShredSources].
///
/// Each source's thread writes datagrams to a ring buffer, which the thread that verifies shreds
/// drains. Neither thread blocks, and nothing is allocated per shred. The first valid copy of a
/// shred is used, whatever its source.
@NullMarked
package org.vexor.turbine.source;

import org.jspecify.annotations.NullMarked;
