package org.vexor.tpu.send;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A bounded queue of send attempts, in which first attempts go before retries, and clients take
/// turns. Thread-safe.
final class AttemptQueue {
  /// Retries keep one in this many turns and places, so that new transactions cannot starve them.
  private static final int RETRY_SHARE_DIVISOR = 8;

  private final int capacity;
  private final FairQueue<SendAttempt> firsts = new FairQueue<>(SendAttempt::origin);
  private final FairQueue<SendAttempt> retries = new FairQueue<>(SendAttempt::origin);
  private int turnsSinceRetry;

  AttemptQueue(int capacity) {
    this.capacity = capacity;
  }

  synchronized boolean isEmpty() {
    return firsts.size() + retries.size() == 0;
  }

  /// Returns the retries if they are preferred or alone, and otherwise the first attempts.
  private FairQueue<SendAttempt> select(boolean prefersRetries) {
    return retries.size() > 0 && (prefersRetries || firsts.size() == 0) ? retries : firsts;
  }

  private SendAttempt remove(SendAttempt attempt) {
    (attempt.isRetry() ? retries : firsts).remove(attempt);
    return attempt;
  }

  /// Adds an attempt. If the queue overflows, returns the attempt that it drops: the newest one of
  /// the largest client, among the retries if they exceed their share.
  synchronized @Nullable SendAttempt add(SendAttempt attempt) {
    (attempt.isRetry() ? retries : firsts).add(attempt);
    return firsts.size() + retries.size() <= capacity
        ? null
        : remove(select(retries.size() > capacity / RETRY_SHARE_DIVISOR).newestOfLargest());
  }

  /// Removes and returns the next attempt, or null if the queue is empty.
  synchronized @Nullable SendAttempt poll() {
    if (isEmpty()) {
      return null;
    }
    SendAttempt next = remove(select(turnsSinceRetry >= RETRY_SHARE_DIVISOR - 1).next());
    turnsSinceRetry = next.isRetry() || retries.size() == 0 ? 0 : turnsSinceRetry + 1;
    return next;
  }

  /// Removes and returns the attempts that were queued before `cutoffNs`.
  synchronized List<SendAttempt> pollOlder(long cutoffNs) {
    List<SendAttempt> older =
        Stream.of(firsts, retries).flatMap(queue -> olderThan(cutoffNs, queue).stream()).toList();
    older.forEach(this::remove);
    return older;
  }

  /// Describes the first attempts that wait, if one of them was queued before `cutoffNs`.
  synchronized Optional<Backlog> backlog(long cutoffNs) {
    return olderThan(cutoffNs, firsts).isEmpty()
        ? Optional.empty()
        : Optional.of(new Backlog(firsts.size(), firsts.mainClient()));
  }

  private static List<SendAttempt> olderThan(long cutoffNs, FairQueue<SendAttempt> queue) {
    return queue.oldest(attempt -> attempt.queuedNs - cutoffNs < 0);
  }
}
