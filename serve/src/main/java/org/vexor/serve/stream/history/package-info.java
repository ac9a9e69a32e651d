/// Ordered delivery and replay of events, shared by all stream outputs.
///
/// [EventHistory] is one log of events, which keeps recent batches in memory and reads
/// older ones from the ledger. An [EventDispatcher] keeps the position of each consumer of an
/// [Output]. A consumer receives every event from its position on, or a gap or an error in place of
/// what is missing. Unless noted, the classes are confined to the stream thread, the single thread
/// that delivers all events. [StoredBlocks] reads the ledger on other threads.
@NullMarked
package org.vexor.serve.stream.history;

import org.jspecify.annotations.NullMarked;
