package org.vexor.tpu.history;

import java.util.Map;

/// The counters of a [TransactionHistory].
///
/// @param steps the number of events of each kind
/// @param open the number of pending transactions
/// @param kept the number of transactions in the history
/// @param forgotten the number of transactions evicted from the history
public record HistoryCounts(
    Map<HistoryListener.Step, Long> steps, long open, long kept, long forgotten) {
  public HistoryCounts {
    steps = Map.copyOf(steps);
  }

  /// The number of events of this kind.
  public long of(HistoryListener.Step step) {
    return steps.getOrDefault(step, 0L);
  }
}
