package org.vexor.tpu.send;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.vexor.solana.Signature;

/// The state of a pending transaction. Thread-safe.
final class Pending {
  private final SendRequest request;
  private final long submittedNs;
  private final boolean isOneShot;

  /// Targets with an attempt that has no outcome yet.
  private final List<TpuTarget> outstanding = new ArrayList<>(2);

  private boolean acknowledged;
  private boolean isLastRound;
  private boolean ended;
  private boolean paused;
  private int retries;

  Pending(SendRequest request, long nowNs) {
    this(request, nowNs, false);
  }

  Pending(SendRequest request, long nowNs, boolean isOneShot) {
    this.isOneShot = isOneShot;
    this.request = request;
    this.submittedNs = nowNs;
    this.retries = request.retries();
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

  /// Whether it ends after its first attempts, and may then be submitted again.
  boolean isOneShot() {
    return isOneShot;
  }

  long submittedNs() {
    return submittedNs;
  }

  /// Pauses resending while a block holds the transaction, or resumes it.
  synchronized void setPaused(boolean isPaused) {
    paused = isPaused;
  }

  /// Whether it has ended or is paused.
  synchronized boolean isIdle() {
    return ended || paused;
  }

  /// Uses up one automatic retry; false if the transaction has ended, is paused or has no retries
  /// left.
  synchronized boolean takeRetry() {
    if (ended || paused || retries == 0) {
      return false;
    }
    retries--;
    return true;
  }

  /// Starts an attempt; false if it has ended, or an attempt to this target is outstanding.
  synchronized boolean begin(TpuTarget target) {
    return !ended && !outstanding.contains(target) && outstanding.add(target);
  }

  /// Records that all attempts of a round have started. After the last round, the transaction ends
  /// with its last attempt.
  ///
  /// @return how the transaction ends, if it ends now
  synchronized Optional<Ending> roundStarted(boolean lastRound) {
    isLastRound = lastRound;
    return ending();
  }

  /// Records the outcome of an attempt.
  ///
  /// @return how the transaction ends, if it ends now
  synchronized Optional<Ending> settle(TpuTarget target, boolean delivered) {
    outstanding.remove(target);
    acknowledged |= delivered;
    return ending();
  }

  private Optional<Ending> ending() {
    if (!isLastRound || ended || !outstanding.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(acknowledged ? Ending.DELIVERED : Ending.UNDELIVERED);
  }

  /// Marks it as ended.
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
