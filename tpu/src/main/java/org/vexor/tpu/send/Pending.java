package org.vexor.tpu.send;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.vexor.solana.Signature;

/// A transaction under way. Any thread.
final class Pending {
  private final SendRequest request;
  private final long bornNs;
  private final boolean isOneShot;

  /// Targets with an attempt that has no outcome yet.
  private final List<TpuTarget> open = new ArrayList<>(2);

  private boolean acknowledged;
  private boolean complete;
  private boolean over;
  private boolean resting;
  private int retries;

  Pending(SendRequest request, long nowNs) {
    this(request, nowNs, false);
  }

  Pending(SendRequest request, long nowNs, boolean isOneShot) {
    this.isOneShot = isOneShot;
    this.request = request;
    this.bornNs = nowNs;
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

  long bornNs() {
    return bornNs;
  }

  /// A block holds it, or no longer.
  synchronized void rest(boolean holds) {
    resting = holds;
  }

  /// Whether nothing is to be sent now.
  synchronized boolean isIdle() {
    return over || resting;
  }

  /// Whether it is sent again by itself now, which then counts.
  synchronized boolean takeRetry() {
    if (over || resting || retries == 0) {
      return false;
    }
    retries--;
    return true;
  }

  /// Begins an attempt; not when it is over, or when one with this target has no outcome yet.
  synchronized boolean begin(TpuTarget target) {
    return !over && !open.contains(target) && open.add(target);
  }

  /// All targets of a round were begun; without further rounds it ends with the last attempt.
  ///
  /// @return how it ended, when it did
  synchronized Optional<Ending> roundBegun(boolean lastRound) {
    complete = lastRound;
    return ending();
  }

  /// An attempt has its outcome.
  ///
  /// @return how it ended, when it did
  synchronized Optional<Ending> settle(TpuTarget target, boolean delivered) {
    open.remove(target);
    acknowledged |= delivered;
    return ending();
  }

  private Optional<Ending> ending() {
    if (!complete || over || !open.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(acknowledged ? Ending.DELIVERED : Ending.UNDELIVERED);
  }

  /// Ends it.
  ///
  /// @return false when it was over before
  synchronized boolean end() {
    boolean was = over;
    over = true;
    return !was;
  }

  synchronized boolean isOver() {
    return over;
  }
}
