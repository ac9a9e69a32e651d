package org.vexor.tpu.landing;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLongArray;
import org.vexor.base.Shutdown;
import org.vexor.tpu.history.TransactionOutcome;

/// Counts how transactions end, and passes outcomes to their callers outside the pool's lock, so
/// that a caller may submit again from its callback. Thread-safe.
final class Outcomes {
  private final AtomicLongArray counts = new AtomicLongArray(EndReason.values().length);

  /// Drained by the thread that filled it, so it holds the outcomes of one pass over the pool.
  private final Queue<Report> reports = new ConcurrentLinkedQueue<>();

  /// The threads that are running callbacks. Guarded by itself.
  private final List<Thread> delivering = new ArrayList<>();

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

  /// Queues an outcome for [#deliver]. Does nothing if one has been reported.
  void report(PooledTransaction entry, TransactionOutcome outcome) {
    if (entry.reported.isEmpty()) {
      entry.reported = Optional.of(outcome);
      reports.add(new Report(entry.outcome, outcome));
    }
  }

  /// Withdraws a reported outcome, so that later callers wait for the next one.
  void withdraw(PooledTransaction entry) {
    if (entry.reported.isPresent()) {
      entry.reported = Optional.empty();
      entry.outcome = new CompletableFuture<>();
    }
  }

  /// Completes the futures of the queued outcomes, in order. Must not be called with a lock held.
  void deliver() {
    if (reports.isEmpty()) {
      return;
    }
    synchronized (delivering) {
      delivering.add(Thread.currentThread());
    }
    try {
      Shutdown.deferInterrupt(this::completeFutures);
    } finally {
      synchronized (delivering) {
        delivering.remove(Thread.currentThread());
      }
    }
  }

  /// Interrupts a thread in such a way that no callback of an outcome notices it.
  void interruptUnlessDelivering(Thread thread) {
    synchronized (delivering) {
      if (!delivering.contains(thread)) {
        thread.interrupt();
      }
    }
  }

  private void completeFutures() {
    for (Report report = reports.poll(); report != null; report = reports.poll()) {
      report.future().complete(report.outcome());
    }
  }
}
