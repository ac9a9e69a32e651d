package org.vexor.runtime;

import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.vexor.base.Metrics;
import org.vexor.runtime.EarlyTransactions.Gap;
import org.vexor.runtime.EarlyTransactions.Retraction;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.Row;

/// Calls the consumers of [EarlyTransactions] until the node is closed, and reports their
/// exceptions. Only [#status] is thread-safe.
final class EarlyConsumers {
  /// How long a fault degrades the status, and the least interval between two logged exceptions.
  private static final long FAULT_NS = TimeUnit.MINUTES.toNanos(1);

  private record Fault(Problem problem, long timeNs) {}

  private final NodeContext node;
  private final Consumer<EarlyTransaction> transactions;
  private final Consumer<Retraction> retractions;
  private final Consumer<Gap> gaps;
  private final AtomicLong deliveredCount = new AtomicLong();
  private final AtomicLong gapCount = new AtomicLong();
  private final AtomicLong exceptionCount = new AtomicLong();
  private volatile Optional<Fault> lastFault = Optional.empty();
  private Optional<Gap> lastGap = Optional.empty();
  private long nextLogNs;

  EarlyConsumers(
      NodeContext node,
      Consumer<EarlyTransaction> transactions,
      Consumer<Retraction> retractions,
      Consumer<Gap> gaps) {
    this.node = node;
    this.transactions = transactions;
    this.retractions = retractions;
    this.gaps = gaps;
    nextLogNs = node.environment().nanoTime();
  }

  void deliver(EarlyTransaction transaction) {
    deliveredCount.incrementAndGet();
    Optional<String> failure = call(transactions, transaction);
    if (failure.isPresent()) {
      gap(new Gap(transaction.slot(), transaction.slot(), failure.get()));
    }
  }

  void retract(Retraction retraction) {
    var _ = call(retractions, retraction);
  }

  /// Reports a gap, unless it repeats the previous one.
  void gap(Gap gap) {
    if (!lastGap.equals(Optional.of(gap))) {
      lastGap = Optional.of(gap);
      gapCount.incrementAndGet();
      onFault(
          "gap in slots %d to %d: %s".formatted(gap.firstSlot(), gap.lastSlot(), gap.reason()),
          "read those slots from FinalizedTransactions if you need them");
      var _ = call(gaps, gap);
    }
  }

  /// Returns why the consumer has failed; empty if it has not.
  private <T> Optional<String> call(Consumer<T> consumer, T value) {
    if (node.supervisor().hasInterrupted() || node.subscriptions().isClosed) {
      return Optional.empty();
    }
    try {
      consumer.accept(value);
      return Optional.empty();
    } catch (RuntimeException e) {
      exceptionCount.incrementAndGet();
      String failure = "a consumer threw " + e;
      onFault(failure, "see the log for its stack trace");
      long nowNs = node.environment().nanoTime();
      if (nowNs - nextLogNs >= 0) {
        nextLogNs = nowNs + FAULT_NS;
        node.log().log(Level.WARNING, "early transactions: " + failure, e);
      }
      return Optional.of(failure);
    }
  }

  private void onFault(String reason, String action) {
    lastFault = Optional.of(new Fault(new Problem(reason, action), node.environment().nanoTime()));
  }

  List<ComponentStatus> status(long droppedShreds) {
    var metrics = new Metrics();
    metrics.counter("delivered", "Transactions passed to the consumer", deliveredCount.get());
    metrics.counter("gaps", "Gaps reported to the consumer", gapCount.get());
    metrics.counter("exceptions", "Exceptions of the consumers", exceptionCount.get());
    metrics.counter("dropped", "Shreds dropped at a full queue", droppedShreds);
    long nowNs = node.environment().nanoTime();
    return Row.named("early transactions")
        .measured(
            "%,d delivered, %,d gaps".formatted(deliveredCount.get(), gapCount.get()), metrics)
        .problem(lastFault.filter(fault -> nowNs - fault.timeNs() < FAULT_NS).map(Fault::problem))
        .toList();
  }
}
