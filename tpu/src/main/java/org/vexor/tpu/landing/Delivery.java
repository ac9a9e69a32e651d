package org.vexor.tpu.landing;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.vexor.solana.Pubkey;
import org.vexor.tpu.history.Attempt;
import org.vexor.tpu.history.Stage;

/// The attempts and the retry state of a [PooledTransaction]. Guarded by the pool's lock, except
/// for the volatile fields, which event loops read and write through a [LeaderAttempt].
final class Delivery {
  /// Beyond this many attempts, the oldest finished one is forgotten.
  private static final int MAX_ATTEMPTS = 16;

  /// The number of leaders that can be blamed for one transaction.
  private static final int MAX_RECIPIENTS = 8;

  final long acceptedNs;

  int retriesLeft;
  long retryDueNs;

  /// Whether a submission has asked for a round of attempts that has not started yet.
  boolean isRequested;

  /// While it is set, nothing is sent, including the attempts that are queued.
  volatile boolean isPaused;

  /// Whether an attempt of the latest first round has failed to reach its leader.
  volatile boolean wasUnreachable;

  /// Whether this process has dropped an attempt of that round.
  volatile boolean wasDropped;

  volatile boolean wasSent;
  volatile boolean wasAcknowledged;

  private final List<LeaderAttempt> attempts = new ArrayList<>(2);

  /// The slot of each leader's first acknowledgement. It outlasts the attempts.
  private final Map<Pubkey, Long> recipients = new HashMap<>(2);

  Delivery(long acceptedNs) {
    this.acceptedNs = acceptedNs;
  }

  void add(LeaderAttempt attempt) {
    if (attempts.size() >= MAX_ATTEMPTS) {
      var _ = recipients();
      attempts.stream()
          .filter(each -> !each.isInProgress())
          .findFirst()
          .ifPresent(attempts::remove);
    }
    attempts.add(attempt);
  }

  boolean hasInProgress(Predicate<LeaderAttempt> condition) {
    for (LeaderAttempt attempt : attempts) {
      if (attempt.isInProgress() && condition.test(attempt)) {
        return true;
      }
    }
    return false;
  }

  /// Whether an attempt was written, or only the leaders are to blame that none was.
  boolean wasAttempted() {
    return wasSent || (wasUnreachable && !wasDropped);
  }

  /// Whether it has had no attempt, and none is queued.
  boolean lacksFirstAttempt() {
    // In this order, since an attempt sets the flags before it finishes.
    return !hasInProgress(_ -> true) && !wasAttempted();
  }

  /// Whether it has had its first round of attempts, and each of them has finished.
  boolean hasFinishedFirstRound() {
    return !hasInProgress(attempt -> !attempt.isRetry()) && wasAttempted();
  }

  /// The furthest stage that an attempt has reached.
  Stage stage() {
    if (wasSent) {
      return wasAcknowledged ? Stage.ACKNOWLEDGED : Stage.SENT;
    }
    return attempts.isEmpty() ? Stage.ACCEPTED : Stage.QUEUED;
  }

  List<Attempt> attempts() {
    return attempts.stream().map(LeaderAttempt::snapshot).toList();
  }

  Map<Pubkey, Long> recipients() {
    for (LeaderAttempt attempt : attempts) {
      long slot = attempt.acknowledgedSlot();
      if (slot >= 0 && recipients.size() < MAX_RECIPIENTS) {
        recipients.putIfAbsent(attempt.target().identity(), slot);
      }
    }
    return recipients;
  }
}
