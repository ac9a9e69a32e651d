/// The delivery rule of all outputs.
///
/// [History] is one log of [StreamEvent]s, with memory for recent batches and the ledger behind it.
/// A [Feed] keeps the position of each consumer of an [Output]. A consumer receives every event
/// from its position on, or a gap or an error in place of what is missing. Confined to the stream
/// thread unless noted; other threads read the ledger.
@NullMarked
package org.vexor.serve.stream.history;

import org.jspecify.annotations.NullMarked;
