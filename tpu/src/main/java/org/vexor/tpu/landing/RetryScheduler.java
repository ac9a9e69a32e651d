package org.vexor.tpu.landing;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.vexor.tpu.send.TpuTarget;
import org.vexor.tpu.send.TransactionSender;

/// Sends transactions in rounds, each with one attempt per current leader. A transaction gets a
/// round for each submission, and then one in each retry interval while it has retries left. Its
/// first round is repeated if this process has dropped a part of it, and nothing was written.
/// Guarded by the pool's lock.
final class RetryScheduler {
  /// As in Agave's send-transaction-service.
  private static final long RETRY_INTERVAL_NS = 2_000_000_000L;

  private final TransactionSender sender;
  private final LeaderSource leaders;
  private final LeaderAttempt.Context context;

  /// The transactions that wait for a retry, earliest first.
  private final SequencedSet<PooledTransaction> scheduled = new LinkedHashSet<>();

  /// The transactions whose round is due, but has no leader yet.
  private final SequencedSet<PooledTransaction> held = new LinkedHashSet<>();

  RetryScheduler(TransactionSender sender, LeaderSource leaders, LeaderAttempt.Context context) {
    this.sender = sender;
    this.leaders = leaders;
    this.context = context;
  }

  List<TpuTarget> leaders() {
    return leaders.leaders();
  }

  /// Starts the round of a submission, and raises the remaining retries to `retries`.
  ///
  /// @param targets the current [#leaders]
  void submit(PooledTransaction entry, int retries, List<TpuTarget> targets, long nowNs) {
    Delivery delivery = entry.delivery;
    delivery.retriesLeft = Math.max(delivery.retriesLeft, retries);
    delivery.isRequested = true;
    if (delivery.isPaused) {
      remove(entry);
    } else {
      send(entry, targets, nowNs);
    }
  }

  /// Stops sending a transaction, including its queued attempts.
  void pause(PooledTransaction entry) {
    entry.delivery.isPaused = true;
    remove(entry);
  }

  /// Resumes a paused transaction, with a round if it has a retry left.
  void resume(PooledTransaction entry, long nowNs) {
    if (entry.delivery.isPaused) {
      entry.delivery.isPaused = false;
      send(entry, leaders(), nowNs);
    }
  }

  void remove(PooledTransaction entry) {
    scheduled.remove(entry);
    held.remove(entry);
  }

  private void send(PooledTransaction entry, List<TpuTarget> targets, long nowNs) {
    remove(entry);
    if (canSend(targets)) {
      startRound(entry, targets, nowNs);
    } else {
      held.add(entry);
    }
  }

  private boolean canSend(List<TpuTarget> targets) {
    return !targets.isEmpty() && !leaders.isWaiting();
  }

  /// Starts the rounds that are due.
  void doWork(long nowNs) {
    while (!scheduled.isEmpty() && nowNs - scheduled.getFirst().delivery.retryDueNs >= 0) {
      held.add(scheduled.removeFirst());
    }
    List<TpuTarget> targets = held.isEmpty() ? List.of() : leaders();
    if (canSend(targets)) {
      while (!held.isEmpty()) {
        startRound(held.removeFirst(), targets, nowNs);
      }
    }
  }

  private void startRound(PooledTransaction entry, List<TpuTarget> targets, long nowNs) {
    Delivery delivery = entry.delivery;
    boolean isFirst = delivery.lacksFirstAttempt();
    if (isFirst) {
      delivery.wasUnreachable = false;
      delivery.wasDropped = false;
    }
    if (isFirst || delivery.isRequested) {
      delivery.isRequested = false;
      startAttempts(entry, targets, !isFirst);
    } else if (delivery.retriesLeft > 0) {
      delivery.retriesLeft--;
      startAttempts(entry, targets, /* isRetry= */ true);
    }
    if (delivery.retriesLeft > 0 || !(delivery.wasSent || delivery.hasFinishedFirstRound())) {
      delivery.retryDueNs = nowNs + RETRY_INTERVAL_NS;
      scheduled.add(entry);
    }
  }

  private void startAttempts(PooledTransaction entry, List<TpuTarget> targets, boolean isRetry) {
    long slot = context.currentSlot().getAsLong();
    for (TpuTarget target : targets) {
      if (!entry.delivery.hasInProgress(
          each -> each.target().equals(target) && entry.hasBytes(each.bytes()))) {
        var attempt = new LeaderAttempt(context, entry, target, isRetry, slot);
        entry.delivery.add(attempt);
        context.history().queued(entry.signature, target);
        sender.send(attempt);
      }
    }
  }
}
