/// Sends transactions to the leaders, and retries them until they land or expire.
///
/// ```
/// slot clock, schedule, contacts ─▶ LeaderTracker ─▶ TransactionSender ─▶ leaders, over QUIC
///                                                        ▲ pause, resume, end
/// received blocks, finalized chain ──────────────▶ TransactionPool ─▶ TransactionHistory
/// RPC: statuses, block height, validity ─▶ StatusPoller ─┘
/// ```
///
/// A received block pauses retries, but only the RPC node reports an execution result. A
/// transaction is reported as expired only after a node that has passed its expiry did not find it.
///
/// Entry types: [Landing], and [SendTransactionService] for a node that has its own cluster state.
@NullMarked
@API(status = API.Status.MAINTAINED)
package org.vexor.tpu.landing;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
