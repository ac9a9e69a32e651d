/// Records the delivery and outcome of each transaction.
///
/// ```
/// TransactionSender: queued, sent, acknowledged, lost, ended ─▶ TransactionHistory
/// received blocks, RPC: included, confirmed, dropped ─────────▶   ├▶ TransactionStory, by signature
///                                                                 ├▶ HistoryListener, each event
///                                                                 └▶ LeaderStatistics, by leader
/// ```
///
/// The history is bounded: the oldest entries are evicted and counted. Each event is reported once,
/// in the order in which it became known. Entry type: [TransactionHistory].
@NullMarked
package org.vexor.tpu.history;

import org.jspecify.annotations.NullMarked;
