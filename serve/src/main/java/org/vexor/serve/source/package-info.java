/// Shred sources in addition to turbine and repair (`vexor run --source`): UDP, multicast and
/// capture files. Entry type: [Sources].
///
/// A source that fails reports the failure in its status, and the other sources continue.
/// `org.vexor.turbine.source` measures which source delivers first.
@NullMarked
package org.vexor.serve.source;

import org.jspecify.annotations.NullMarked;
