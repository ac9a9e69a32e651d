package org.vexor.tpu.landing;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.tpu.history.TransactionHistory;
import org.vexor.tpu.history.TransactionStory;
import org.vexor.tpu.landing.TransactionPool.Evidence;
import org.vexor.tpu.send.TpuTarget;

/// Decides whether a submitted transaction is tracked, sent only once, or refused. One that is
/// accepted gets its first round of attempts whatever follows: eviction ends only its retries and
/// its tracking. Guarded by the pool's lock.
final class Admission {
  /// Beyond the limit of pending transactions there is a reserve, an eighth as large.
  private static final int RESERVE_DIVISOR = 8;

  /// The reserve is for clients that have this many times fewer than another.
  private static final int RESERVE_FACTOR = 16;

  /// How long a transaction that is sent once may wait if no blocks are counted. No blockhash lasts
  /// as long at a normal pace.
  private static final long MAX_WAIT_NS = Duration.ofMinutes(10).toNanos();

  /// The transactions that are being retried, or whose result is awaited.
  final PoolEntries tracked = new PoolEntries();

  /// The others, until their first round has finished.
  final PoolEntries untracked = new PoolEntries();

  final Lifecycle lifecycle;
  final RetryScheduler scheduler;
  final TransactionHistory history;
  private final int poolSize;
  private final int maxPending;
  private final Evidence evidence;
  private boolean isClosed;

  /// The transactions that asked for retries and were sent only once.
  final LongAdder overflows = new LongAdder();

  /// Creates the record of a request.
  @FunctionalInterface
  interface EntryFactory {
    PooledTransaction create(Delivery delivery, boolean isTracked);
  }

  /// @param poolSize the number of packet-sized transactions that can be tracked
  /// @param maxPending the limit of all transactions, tracked or not
  Admission(
      Lifecycle lifecycle,
      RetryScheduler scheduler,
      TransactionHistory history,
      int poolSize,
      int maxPending,
      Evidence evidence) {
    this.lifecycle = lifecycle;
    this.scheduler = scheduler;
    this.history = history;
    this.poolSize = poolSize;
    this.evidence = evidence;
    this.maxPending = maxPending;
  }

  /// Returns why no copy of a transaction can be accepted, if that is so.
  Optional<Submission> refusal(SendRequest request) {
    int length = request.transaction().length;
    if (isClosed) {
      return Optional.of(Submission.CLOSED);
    }
    if (length == 0) {
      return Optional.of(Submission.EMPTY);
    }
    return length > TransactionView.MAXIMUM_BYTES_V1
        ? Optional.of(Submission.TOO_LARGE)
        : Optional.empty();
  }

  /// Submits a transaction that is not tracked.
  Submission submit(SendRequest request, EntryFactory factory, long nowNs) {
    PooledTransaction previous = untracked.get(request.signature());
    Optional<TransactionStory> earlier = history.findFinished(request.signature());
    if (earlier.filter(story -> story.commitment().equals("finalized")).isPresent()
        || (previous != null && previous.excludes(request.transaction()))) {
      return Submission.DUPLICATE;
    }
    List<TpuTarget> targets = scheduler.leaders();
    if (previous == null && (targets.isEmpty() || isFullFor(request))) {
      return lifecycle.refuse(
          request, targets.isEmpty() ? Submission.NO_TARGET : Submission.FULL, nowNs);
    }
    // Without an RPC node, a new search would not find the block that the transaction ended in.
    Optional<TransactionStory> included =
        earlier
            .or(() -> Optional.ofNullable(previous).map(PooledTransaction::story))
            .filter(story -> story.inclusion().isPresent());
    boolean isTracked =
        !(evidence == Evidence.BLOCKS && included.isPresent()) && makeRoom(request, nowNs);
    PooledTransaction entry =
        factory.create(previous == null ? new Delivery(nowNs) : previous.delivery, isTracked);
    if (previous != null) {
      untracked.remove(previous.signature);
      scheduler.remove(previous);
    }
    if (previous == null || previous.isReportedUnknown()) {
      lifecycle.accept(entry);
    }
    scheduler.submit(entry, isTracked ? request.retries() : 0, targets, nowNs);
    (isTracked ? tracked : untracked).put(entry);
    if (isTracked) {
      return Submission.ACCEPTED;
    }
    included.ifPresent(entry::inherit);
    if (previous != null) {
      return Submission.DUPLICATE;
    }
    overflows.add(request.retries() > 0 ? 1 : 0);
    lifecycle.onSentOnce(entry);
    return Submission.ACCEPTED;
  }

  /// The number of pending transactions. Thread-safe.
  int size() {
    return tracked.size() + untracked.size();
  }

  Stream<PooledTransaction> entries() {
    return Stream.concat(tracked.values().stream(), untracked.values().stream());
  }

  private boolean isFullFor(SendRequest request) {
    int excess = size() - maxPending;
    int reserve = maxPending / RESERVE_DIVISOR;
    if (excess < 0 || excess >= reserve) {
      return excess >= 0;
    }
    // The second half is for other addresses, since one may have any number of fee payers.
    return excess < reserve / 2
        ? untracked.oldestOfLarger(request.origin(), RESERVE_FACTOR).isEmpty()
        : !untracked.hasLargerAddress(request.origin(), RESERVE_FACTOR);
  }

  /// Returns whether the pool has room, after evicting transactions of a client that has more.
  private boolean makeRoom(SendRequest request, long nowNs) {
    // Requests without retries are tracked only for their outcome, and must not crowd out others.
    if (request.retries() == 0) {
      return !tracked.isFull(poolSize / 2);
    }
    while (tracked.isFull(poolSize)) {
      Optional<PooledTransaction> oldest = tracked.oldestOfLarger(request.origin(), 1);
      if (oldest.isEmpty()) {
        return false;
      }
      evict(oldest.get(), nowNs);
    }
    return true;
  }

  private void evict(PooledTransaction entry, long nowNs) {
    tracked.remove(entry.signature);
    String detail = "the retry pool is full, and its client has most";
    TransactionStory story = lifecycle.stopTracking(entry, EndReason.EVICTED, detail);
    if (entry.delivery.isPaused || entry.delivery.hasFinishedFirstRound()) {
      lifecycle.finish(entry, story);
    } else {
      entry.delivery.retriesLeft = 0;
      entry.submittedNs = nowNs;
      untracked.put(entry);
    }
  }

  /// Ends the untracked transactions that have been sent, or can no longer land.
  ///
  /// @param blockHeight the highest confirmed block height that the RPC node has reported
  void review(ChainView chain, long blockHeight, long nowNs) {
    for (PooledTransaction entry : List.copyOf(untracked.values())) {
      Delivery delivery = entry.delivery;
      if (!delivery.isRequested && !delivery.hasInProgress(_ -> true) && delivery.wasAttempted()) {
        finish(entry, delivery.wasAcknowledged ? "DELIVERED" : "UNDELIVERED");
      } else if (nowNs - entry.submittedNs >= MAX_WAIT_NS
          || (entry.inclusion.isEmpty() && !entry.shouldSend(chain, blockHeight, false, nowNs))) {
        finish(entry, "TIMED_OUT");
      }
    }
  }

  /// Refuses further transactions, and ends the untracked ones.
  void close() {
    isClosed = true;
    List.copyOf(untracked.values()).forEach(entry -> finish(entry, "CLOSED"));
  }

  private void finish(PooledTransaction entry, String reason) {
    untracked.remove(entry.signature);
    lifecycle.finishUntracked(entry, reason);
  }
}
