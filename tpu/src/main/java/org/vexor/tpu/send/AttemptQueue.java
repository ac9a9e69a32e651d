package org.vexor.tpu.send;

import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A bounded queue of send attempts. Within each [Priority], first attempts go before retries, and
/// the client with the fewest goes first. Thread-safe.
final class AttemptQueue {
  /// Retries keep one in this many turns and places, so that new transactions cannot starve them.
  private static final int RETRY_SHARE_DIVISOR = 8;

  private final int capacity;

  /// One for each priority, highest first.
  private final List<Lane> lanes = Stream.of(Priority.values()).map(_ -> new Lane()).toList();

  private int size;
  private int turnsSinceRetry;

  private static final class Lane {
    final FairQueue<PendingAttempt> firsts = new FairQueue<>(PendingAttempt::origin);
    final FairQueue<PendingAttempt> retries = new FairQueue<>(PendingAttempt::origin);

    boolean isEmpty() {
      return firsts.size() + retries.size() == 0;
    }

    /// Returns the retries if they are preferred or alone, and otherwise the first attempts.
    FairQueue<PendingAttempt> select(boolean prefersRetries) {
      return retries.size() > 0 && (prefersRetries || firsts.size() == 0) ? retries : firsts;
    }
  }

  AttemptQueue(int capacity) {
    this.capacity = capacity;
  }

  synchronized boolean isEmpty() {
    return size == 0;
  }

  private FairQueue<PendingAttempt> queueOf(PendingAttempt attempt) {
    Lane lane = lanes.get(attempt.pending().request().priority().ordinal());
    return attempt.isRetry() ? lane.retries : lane.firsts;
  }

  private PendingAttempt remove(PendingAttempt attempt) {
    queueOf(attempt).remove(attempt);
    size--;
    return attempt;
  }

  /// Adds an attempt. If the queue overflows, returns the attempt that it drops: the newest one of
  /// the client that has most, among the retries if they exceed their share.
  synchronized @Nullable PendingAttempt add(PendingAttempt attempt) {
    queueOf(attempt).add(attempt);
    if (++size <= capacity) {
      return null;
    }
    Lane lane = lanes.reversed().stream().filter(each -> !each.isEmpty()).findFirst().orElseThrow();
    return remove(
        lane.select(lane.retries.size() > capacity / RETRY_SHARE_DIVISOR)
            .ofLargestClient(attempt.origin(), SequencedSet::getLast));
  }

  /// Removes and returns the next attempt, or null if the queue is empty.
  synchronized @Nullable PendingAttempt poll() {
    for (Lane lane : lanes) {
      if (!lane.isEmpty()) {
        PendingAttempt next =
            remove(lane.select(turnsSinceRetry >= RETRY_SHARE_DIVISOR - 1).next());
        turnsSinceRetry = next.isRetry() || lane.retries.size() == 0 ? 0 : turnsSinceRetry + 1;
        return next;
      }
    }
    return null;
  }

  /// Removes and returns the attempts that were queued before `cutoffNs`.
  synchronized List<PendingAttempt> pollOlder(long cutoffNs) {
    List<PendingAttempt> older =
        lanes.stream()
            .flatMap(lane -> Stream.of(lane.firsts, lane.retries))
            .flatMap(queue -> olderThan(cutoffNs, queue).stream())
            .toList();
    older.forEach(this::remove);
    return older;
  }

  /// Describes the first attempts that wait, if one of them was queued before `cutoffNs`.
  synchronized Optional<Backlog> backlog(long cutoffNs) {
    return lanes.stream()
        .map(lane -> lane.firsts)
        .filter(queue -> !olderThan(cutoffNs, queue).isEmpty())
        .findFirst()
        .map(queue -> new Backlog(queue.size(), queue.mainClient()));
  }

  private static List<PendingAttempt> olderThan(long cutoffNs, FairQueue<PendingAttempt> queue) {
    return queue.oldest(attempt -> attempt.queuedNs() - cutoffNs < 0);
  }
}
