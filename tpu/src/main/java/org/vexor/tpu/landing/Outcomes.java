package org.vexor.tpu.landing;

import java.util.EnumMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLongArray;
import org.vexor.tpu.history.TransactionOutcome;

/// Counts how transactions end, and passes outcomes to their callers outside the pool's lock, so
/// that a caller may submit again from its callback. Thread-safe.
final class Outcomes {
  private final AtomicLongArray counts = new AtomicLongArray(EndReason.values().length);

  /// Drained by the thread that filled it, so it holds the outcomes of one pass over the pool.
  private final Queue<Report> reports = new ConcurrentLinkedQueue<>();

  private record Report(CompletableFuture<TransactionOutcome> future, TransactionOutcome outcome) {}

  void count(EndReason reason) {
    counts.incrementAndGet(reason.ordinal());
  }

  Map<EndReason, Long> counts() {
    Map<EndReason, Long> snapshot = new EnumMap<>(EndReason.class);
    for (EndReason reason : EndReason.values()) {
      snapshot.put(reason, counts.get(reason.ordinal()));
    }
    return snapshot;
  }

  /// Queues an outcome for [#deliver]. Only a transaction's first outcome reaches its caller.
  void report(PooledTransaction entry, TransactionOutcome outcome) {
    reports.add(new Report(entry.outcome, outcome));
  }

  /// Completes the futures of the queued outcomes, in order. Must not be called with a lock held.
  void deliver() {
    for (Report report = reports.poll(); report != null; report = reports.poll()) {
      report.future().complete(report.outcome());
    }
  }
}
