/// Ordered delivery and replay, shared by all outputs.
///
/// [History] is one log of [StreamEvent]s, which keeps recent batches in memory and reads older
/// ones from the ledger. A [Feed] keeps the position of each consumer of an [Output]. A consumer
/// receives every event from its position on, or a gap or an error in place of what is missing.
/// Confined to the stream thread unless noted; other threads read the ledger.
@NullMarked
package org.vexor.serve.stream.history;

import org.jspecify.annotations.NullMarked;
