/// Where a node gets shreds besides turbine and repair, as `vexor run --source` names it.
///
/// ```
/// SourceAddress ─▶ UdpFeed: a port and a thread  ┐
///                  ShredstreamFeed: has a block engine send to such a port │
///                  CaptureFeed: reads a file     ┴▶ org.vexor.turbine.source.ShredSource ─▶ the receiver
/// Sources: starts and ends them all, a row in the status for each
/// ```
///
/// Invariant: a source that fails says so in its row, and the others go on. Entry type: [Sources].
/// Which copy was first is judged in `org.vexor.turbine.source`.
@NullMarked
package org.vexor.serve.source;

import org.jspecify.annotations.NullMarked;
