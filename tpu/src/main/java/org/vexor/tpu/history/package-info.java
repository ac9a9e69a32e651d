/// Describes the delivery and outcome of each transaction.
///
/// ```
/// events of pending transactions ─▶ TransactionHistory ─┬▶ HistoryListener, each event
/// stories of finished ones ───────▶                     ├▶ TransactionStory, by signature
///                                                       └▶ LeaderStatistics, by leader
/// ```
///
/// The history is bounded: the oldest stories are evicted and counted. Entry type:
/// [TransactionHistory].
@NullMarked
package org.vexor.tpu.history;

import org.jspecify.annotations.NullMarked;
