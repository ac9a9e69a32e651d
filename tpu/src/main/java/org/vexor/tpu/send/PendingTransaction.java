package org.vexor.tpu.send;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.solana.Signature;

/// The state of a pending transaction. A transaction is sent in rounds, and each round makes one
/// attempt per target leader. Thread-safe.
final class PendingTransaction {
  private final SendRequest request;
  private final Origin origin;
  private final long submittedNs;
  private final boolean isOneShot;

  /// The attempts that have no outcome yet.
  private final List<PendingAttempt> outstanding = new ArrayList<>(2);

  private byte[] bytes;
  private boolean acknowledged;
  private boolean hasStartedRound;
  private boolean isLastRound;
  private boolean ended;
  private boolean paused;
  private int retriesLeft;

  PendingTransaction(SendRequest request, long nowNs, boolean isOneShot) {
    this.isOneShot = isOneShot;
    this.request = request;
    this.origin = request.origin();
    this.bytes = request.transaction();
    this.submittedNs = nowNs;
    this.retriesLeft = request.retries();
  }

  SendRequest request() {
    return request;
  }

  Origin origin() {
    return origin;
  }

  Signature signature() {
    return request.signature();
  }

  /// Sets the bytes of later attempts, and raises the remaining retries.
  synchronized void replace(SendRequest replacement) {
    bytes = replacement.transaction();
    retriesLeft = Math.max(retriesLeft, replacement.retries());
  }

  /// Returns whether the transaction was submitted with [TransactionSender#submitOnce]. It is then
  /// sent in a single round, and a later submission is not treated as a duplicate.
  boolean isOneShot() {
    return isOneShot;
  }

  long submittedNs() {
    return submittedNs;
  }

  /// Pauses or resumes resending. A transaction is paused, for example, while it is in a block that
  /// is not finalized.
  synchronized void setPaused(boolean isPaused) {
    paused = isPaused;
  }

  /// Returns whether the transaction has ended or is paused.
  synchronized boolean isEndedOrPaused() {
    return ended || paused;
  }

  /// Uses up one automatic retry. Returns false if the transaction has ended, is paused or has no
  /// retries left.
  synchronized boolean takeRetry() {
    if (ended || paused || retriesLeft == 0) {
      return false;
    }
    retriesLeft--;
    return true;
  }

  /// Registers an attempt to `target`. Returns null if the transaction has ended, or an attempt to
  /// send the same bytes to this target is already outstanding.
  synchronized @Nullable PendingAttempt beginAttempt(TpuTarget target, long nowNs) {
    if (ended || indexOfOutstanding(target, bytes) >= 0) {
      return null;
    }
    var attempt = new PendingAttempt(this, target, bytes, hasStartedRound, nowNs, 0);
    outstanding.add(attempt);
    return attempt;
  }

  private int indexOfOutstanding(TpuTarget target, byte[] sentBytes) {
    for (int i = 0; i < outstanding.size(); i++) {
      PendingAttempt attempt = outstanding.get(i);
      if (attempt.target().equals(target) && Arrays.equals(attempt.bytes(), sentBytes)) {
        return i;
      }
    }
    return -1;
  }

  /// Records that all attempts of a round have started. After the last round, the transaction ends
  /// as soon as no attempt is outstanding.
  ///
  /// @return how the transaction ends, if it ends now
  synchronized Optional<StopReason> onRoundStarted(boolean lastRound) {
    hasStartedRound = true;
    isLastRound = lastRound;
    return endingIfComplete();
  }

  /// Records the outcome of an attempt.
  ///
  /// @return how the transaction ends, if it ends now
  synchronized Optional<StopReason> completeAttempt(PendingAttempt attempt, boolean delivered) {
    int index = indexOfOutstanding(attempt.target(), attempt.bytes());
    if (index >= 0) {
      outstanding.remove(index);
    }
    acknowledged |= delivered;
    return endingIfComplete();
  }

  /// Returns how the transaction ends if its last round has just completed; otherwise empty.
  private Optional<StopReason> endingIfComplete() {
    if (!isLastRound || ended || !outstanding.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(acknowledged ? StopReason.DELIVERED : StopReason.UNDELIVERED);
  }

  /// Marks the transaction as ended.
  ///
  /// @return false if it had already ended
  synchronized boolean end() {
    boolean wasEnded = ended;
    ended = true;
    return !wasEnded;
  }

  synchronized boolean hasEnded() {
    return ended;
  }
}
