package org.vexor.tpu.send;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.vexor.solana.Signature;

/// The state of a pending transaction. A transaction is sent in rounds, and each round makes one
/// attempt per target leader. Thread-safe.
final class PendingTransaction {
  private final SendRequest request;
  private final long submittedNs;
  private final boolean isOneShot;

  /// Targets with an attempt that has no outcome yet.
  private final List<TpuTarget> outstandingTargets = new ArrayList<>(2);

  private boolean acknowledged;
  private boolean isLastRound;
  private boolean ended;
  private boolean paused;
  private int retriesLeft;

  PendingTransaction(SendRequest request, long nowNs) {
    this(request, nowNs, false);
  }

  PendingTransaction(SendRequest request, long nowNs, boolean isOneShot) {
    this.isOneShot = isOneShot;
    this.request = request;
    this.submittedNs = nowNs;
    this.retriesLeft = request.retries();
  }

  SendRequest request() {
    return request;
  }

  Signature signature() {
    return request.signature();
  }

  byte[] bytes() {
    return request.transaction();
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

  /// Registers an attempt to `target`. Returns false if the transaction has ended, or an attempt to
  /// this target is already outstanding.
  synchronized boolean beginAttempt(TpuTarget target) {
    return !ended && !outstandingTargets.contains(target) && outstandingTargets.add(target);
  }

  /// Records that all attempts of a round have started. After the last round, the transaction ends
  /// as soon as no attempt is outstanding.
  ///
  /// @return how the transaction ends, if it ends now
  synchronized Optional<Ending> onRoundStarted(boolean lastRound) {
    isLastRound = lastRound;
    return endingIfComplete();
  }

  /// Records the outcome of an attempt.
  ///
  /// @return how the transaction ends, if it ends now
  synchronized Optional<Ending> completeAttempt(TpuTarget target, boolean delivered) {
    outstandingTargets.remove(target);
    acknowledged |= delivered;
    return endingIfComplete();
  }

  /// Returns how the transaction ends if its last round has just completed; otherwise empty.
  private Optional<Ending> endingIfComplete() {
    if (!isLastRound || ended || !outstandingTargets.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(acknowledged ? Ending.DELIVERED : Ending.UNDELIVERED);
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
