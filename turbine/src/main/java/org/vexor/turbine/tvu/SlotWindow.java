package org.vexor.turbine.tvu;

import java.util.concurrent.TimeUnit;
import org.vexor.turbine.shred.ShredFilter;
import org.vexor.turbine.shred.SlotLimits;

/// Tracks the cluster's current slot (the head), and limits the shred filter to a range of slots
/// around it. Owned by the verifying thread unless stated otherwise.
///
/// Any leader can sign a shred for a distant slot of its own, so shreds move the head only in small
/// steps. The head jumps in two cases: to the slot of a verified certificate, or, during a stall,
/// to the slot that most shreds agree on, once that slot has been advancing for seconds. During a
/// stall the filter accepts a wider range, so a wrong head cannot keep the cluster's shreds out.
final class SlotWindow {
  /// Slots behind the head, or behind an unfinished backfill, that are still accepted.
  private static final long SLOTS_BEHIND = 512;

  /// Half an epoch of 432,000 slots, as in Agave.
  private static final long SLOTS_AHEAD = 216_000;

  /// The furthest that one shred moves the head.
  static final long MAX_STEP = 32;

  private static final long STALL_NS = TimeUnit.SECONDS.toNanos(1);

  /// A jump needs evidence from more slots than two leader windows have, over a longer time than a
  /// skipped window lasts.
  private static final int JUMP_SLOTS = 9;

  private static final long JUMP_NS = TimeUnit.SECONDS.toNanos(2);
  private static final int MAX_VOTES = 256;

  private final ShredFilter narrowFilter;
  private final ShredFilter wideFilter;
  private volatile boolean isStalled = true;
  private volatile long head = -1;
  private volatile ChainProgress chain = ChainProgress.UNKNOWN;
  private long nowNs;
  private long movedNs;

  // A majority vote over the shreds that arrive during a stall.
  private long candidate;
  private int candidateVotes;
  private int candidateSlots;
  private long candidateSinceNs;

  SlotWindow(int shredVersion, long nowNs) {
    this.nowNs = nowNs;
    narrowFilter = new ShredFilter(shredVersion, 0, SLOTS_AHEAD);
    wideFilter = new ShredFilter(shredVersion, 0, Long.MAX_VALUE);
  }

  /// The filter to apply now. Thread-safe.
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

  /// Records a verified shred that was not requested.
  void seen(long slot) {
    long current = head;
    if (current < 0 || (slot > current && slot - current <= MAX_STEP)) {
      move(slot);
    } else if (isStalled && slot > chain.finalizedSlot()) {
      vote(slot);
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
        move(slot);
      }
    }
  }

  /// Applies the time and the progress of the finalized chain.
  void tick(long timeNs) {
    nowNs = timeNs;
    ChainProgress progress = chain;
    if (progress.finalizedSlot() > head) {
      move(progress.finalizedSlot());
    } else if (nowNs - movedNs >= STALL_NS) {
      isStalled = true;
    }
    narrowFilter.advanceRoot(root());
    if (progress.finalizedSlot() >= 0) {
      wideFilter.advanceRoot(root());
    }
  }

  private void move(long slot) {
    head = slot;
    movedNs = nowNs;
    candidateVotes = 0;
    narrowFilter.advanceRoot(root());
    isStalled = false;
  }

  /// The highest slot that is too old.
  long root() {
    return Math.max(0, Math.min(head, chain.nextSlot()) - SLOTS_BEHIND);
  }

  /// The cluster's current slot; negative before the first verified shred. Thread-safe.
  long head() {
    return head;
  }

  /// Whether the head has stopped moving, so that it may not be the cluster's current slot.
  boolean isStalled() {
    return isStalled;
  }
}
