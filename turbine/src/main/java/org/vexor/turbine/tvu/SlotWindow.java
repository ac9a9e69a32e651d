package org.vexor.turbine.tvu;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.vexor.turbine.shred.ShredFilter;
import org.vexor.turbine.shred.SlotLimits;

/// Tracks the cluster's current slot, called the head, and configures the shred filter to accept
/// only slots near the head. Only the thread that verifies shreds may call the methods, unless they
/// are marked thread-safe.
///
/// Any leader can validly sign a shred for one of its own slots far in the future, so a single
/// shred advances the head by at most [#MAX_STEP]. The head moves further in only two cases:
///
/// - A certificate has finalized a higher slot.
/// - The head is stalled, which means that it has not moved for a second, and most arriving shreds
///   belong to another slot range that keeps advancing for at least two seconds.
///
/// While the head is stalled, the filter has no upper slot limit, so that a wrong head cannot cause
/// the cluster's real shreds to be rejected.
final class SlotWindow {
  /// The filter accepts this many slots before the head, or before the oldest slot that the
  /// finalized chain still needs if that is lower.
  private static final long SLOTS_BEHIND = 512;

  /// The filter accepts slots up to this far above [#root]: half an epoch, as in Agave.
  private static final long SLOTS_AHEAD = 216_000;

  /// The maximum number of slots by which one shred advances the head.
  static final long MAX_STEP = 32;

  private static final long STALL_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);

  /// A stalled head jumps to a candidate slot only after the candidate has advanced through this
  /// many slots, which is more than two leaders' turns of four slots each. `JUMP_NS` must also have
  /// passed, which is longer than the stall caused by one absent leader.
  private static final int JUMP_SLOTS = 9;

  private static final long JUMP_NS = TimeUnit.SECONDS.toNanos(2);
  private static final int MAX_VOTES = 256;

  private final ShredFilter narrowFilter;
  private final ShredFilter wideFilter;
  private final AtomicLong headSeenNs;
  private volatile boolean isStalled = true;
  private volatile long head = -1;
  private volatile ChainProgress chain = ChainProgress.UNKNOWN;
  private long nowNs;
  private long headMovedNs;

  /// The first head, or the head after its latest jump. The node did not follow the slots up to it.
  private long resumedSlot = Long.MAX_VALUE;

  // The state of a Boyer-Moore majority vote over the slots of the shreds that arrive in a stall.
  private long candidate;
  private int candidateVotes;
  private int candidateSlots;
  private long candidateSinceNs;

  SlotWindow(int shredVersion, long nowNs) {
    this.nowNs = nowNs;
    headSeenNs = new AtomicLong(nowNs);
    narrowFilter = new ShredFilter(shredVersion, 0, SLOTS_AHEAD);
    wideFilter = new ShredFilter(shredVersion, 0, Long.MAX_VALUE);
  }

  /// Returns the filter to apply now. Thread-safe.
  ShredFilter filter() {
    return isStalled ? wideFilter : narrowFilter;
  }

  /// Sets the maximum number of shreds per slot. Thread-safe.
  void limit(SlotLimits limits) {
    narrowFilter.limit(limits);
    wideFilter.limit(limits);
  }

  /// Sets the progress of the finalized chain, which takes effect at the next [#tick]. Thread-safe.
  void follow(ChainProgress progress) {
    chain = progress;
  }

  ChainProgress chain() {
    return chain;
  }

  /// Updates the head from the slot of a verified shred that did not come from repair.
  void onVerifiedShred(long slot, long receivedNs) {
    long current = head;
    if (current < 0 || (slot > current && slot - current <= MAX_STEP)) {
      moveHead(slot);
    } else if (isStalled && slot > chain.finalizedSlot()) {
      vote(slot);
    }
    if (Math.abs(slot - head) <= MAX_STEP && receivedNs - headSeenNs.getPlain() > 0) {
      headSeenNs.setRelease(receivedNs);
    }
  }

  private void vote(long slot) {
    if (candidateVotes == 0) {
      candidate = slot;
      candidateSlots = 1;
      candidateSinceNs = nowNs;
    }
    if (Math.abs(slot - candidate) > MAX_STEP) {
      candidateVotes--;
      return;
    }
    candidateVotes = Math.min(MAX_VOTES, candidateVotes + 1);
    if (slot > candidate) {
      candidate = slot;
      if (++candidateSlots >= JUMP_SLOTS && nowNs - candidateSinceNs >= JUMP_NS) {
        moveHead(slot);
      }
    }
  }

  /// Sets the current time, advances the head to the finalized slot if that is higher, and detects
  /// a stall. Call it periodically.
  void tick(long timeNs) {
    nowNs = timeNs;
    ChainProgress progress = chain;
    if (progress.finalizedSlot() > head) {
      moveHead(progress.finalizedSlot());
    } else if (nowNs - headMovedNs >= STALL_TIMEOUT_NS) {
      isStalled = true;
    }
    narrowFilter.advanceRoot(root());
    if (progress.finalizedSlot() >= 0) {
      wideFilter.advanceRoot(root());
    }
  }

  private void moveHead(long slot) {
    if (head < 0 || Math.abs(slot - head) > MAX_STEP) {
      resumedSlot = slot;
    }
    head = slot;
    headMovedNs = nowNs;
    candidateVotes = 0;
    narrowFilter.advanceRoot(root());
    isStalled = false;
  }

  /// Returns whether a slot is so old that only repair can deliver its shreds.
  boolean isBackfill(long slot) {
    return slot <= resumedSlot || slot < head - MAX_STEP;
  }

  /// Returns the filter's root: the highest slot that is too old to be accepted.
  long root() {
    return Math.max(0, Math.min(head, chain.nextSlot()) - SLOTS_BEHIND);
  }

  /// Returns the cluster's current slot, or -1 before the first verified shred. Thread-safe.
  long head() {
    return head;
  }

  /// Returns when a shred near the head last arrived, other than by repair. Thread-safe.
  long headSeenNs() {
    return headSeenNs.get();
  }

  /// Returns whether the head has stopped moving, so that it may not be the cluster's current slot.
  boolean isStalled() {
    return isStalled;
  }
}
