/// Shred sources besides turbine and repair (`vexor run --source`): UDP, multicast, ShredStream and
/// capture files. Entry type: [Sources].
///
/// A source that fails reports it in its status row, and the others continue.
/// `org.vexor.turbine.source` measures which source delivers first.
@NullMarked
package org.vexor.serve.source;

import org.jspecify.annotations.NullMarked;
