/// Ordered delivery and replay of events, shared by all stream outputs.
///
/// [EventHistory] is one log of events, which keeps recent batches in memory and reads older ones
/// from the ledger. An [EventDispatcher] keeps the position of each consumer of an [Output]. A
/// consumer receives every event from its position on, or a gap or an error in place of what is
/// missing. [StoredBlocks] reads the ledger on other threads.
///
/// Unless noted, the classes are confined to the stream thread. That term includes the verifying
/// thread while it has borrowed the [org.vexor.turbine.entries.StreamLock] to deliver new entries,
/// so nothing on that path may block.
@NullMarked
package org.vexor.serve.stream.history;

import org.jspecify.annotations.NullMarked;
