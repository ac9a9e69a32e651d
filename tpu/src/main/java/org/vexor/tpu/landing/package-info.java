/// Sends transactions to the leaders, and retries them until they land or expire.
///
/// ```
/// request ─▶ TransactionPool ─▶ RetryScheduler ─▶ TransactionSender ─▶ leaders, over QUIC
///              ▲    └▶ TransactionHistory  ▲
///              │                           └─ LeaderTracker ◀─ slot clock, schedule, contacts
///              └─ received blocks, finalized chain; StatusPoller ◀─ RPC
/// ```
///
/// Retries end by block height alone. They pause when a transaction is seen in a received block,
/// but only the RPC node reports its execution result. `ExpiryProof` states when a transaction is
/// reported as expired.
///
/// Entry types: [TransactionSubmitter], and [SendDriver] for a node that has its own cluster state.
@NullMarked
package org.vexor.tpu.landing;

import org.jspecify.annotations.NullMarked;
