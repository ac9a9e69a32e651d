package org.vexor.turbine.tvu;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import org.vexor.turbine.block.BlockAssembler;
import org.vexor.turbine.fec.ShredFate;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;

/// Passes Turbine shreds to the [VerifyStage]: directly while verification keeps up, and otherwise
/// through a [Backlog], so that the receive ring does not overflow. Not thread-safe.
///
/// Load is shed only while most queued shreds prove valid, so a flood of junk sheds nothing. As the
/// backlog grows, these are shed:
///
/// 1. Late shreds, of FEC sets that are recovered. Queued shreds never count towards a set, since
///    they may be forged.
/// 2. Each slot that begins, except for its first shred and first data shred. Those open the slot,
///    so that it is either repaired or reported as abandoned.
///
/// A full backlog drops nothing: each further shred waits for the verification of the oldest, which
/// slows reception. A backlog of mostly invalid shreds is full at an eighth of its capacity, so
/// that a flood of junk delays the valid ones little.
final class LoadShedder {
  /// A poll that returns this many shreds has probably left more on the ring.
  private static final int FULL_POLL = 64;

  /// Queueing starts after this many shreds in a run of full polls: a few milliseconds of work.
  private static final int MAX_DIRECT_BURST = 512;

  // The maximum numbers of queued shreds to verify after a full poll, and after any other.
  private static final int DRAIN_LIMIT_BUSY = 16;
  private static final int DRAIN_LIMIT = 64;

  /// Includes the shreds that are discarded, which cost little.
  private static final int MAX_REMOVED_PER_DRAIN = 256;

  /// With less, the excess is mostly junk, and erasure coding repairs what the kernel then drops.
  private static final double MIN_VALID_SHARE = 0.5;

  private static final int VALID_SHARE_SAMPLES = 1_024;
  private static final int SLOT_TABLE_SIZE = 64;

  private final VerifyStage stage;
  private final BlockAssembler assembler;
  private final SlotWindow window;
  private final IntakeCounters counters;
  private final Backlog backlog;
  private final Backlog.Handler onQueued = this::onQueued;
  private final ShredView queuedHeaders = new ShredView();
  private final int lateThreshold;
  private final int slotThreshold;

  /// A direct-mapped set of the slots that were shed since the backlog was last empty.
  private final long[] shedSlots = new long[SLOT_TABLE_SIZE];

  /// Whether a data shred of each shed slot was kept. The streams see a slot only from then on.
  private final boolean[] hasDataShred = new boolean[SLOT_TABLE_SIZE];

  /// The number of shreds offered since the last [#drain].
  private int polled;

  private int burst;
  private boolean wasPollFull;
  private boolean isQueueing;
  private int remainingChecks;

  /// A moving average of the share of queued shreds that were valid and not replayed.
  private double validShare;

  /// A moving average of the share of queued shreds that were invalid or not verifiable.
  private double junkShare;

  /// The number of shreds in both averages, which restart when the backlog is empty.
  private int samples;

  private long newestReceivedNs;

  LoadShedder(
      VerifyStage stage,
      BlockAssembler assembler,
      SlotWindow window,
      IntakeCounters counters,
      long backlogBytes) {
    this.stage = stage;
    this.assembler = assembler;
    this.window = window;
    this.counters = counters;
    backlog = new Backlog(backlogBytes);
    lateThreshold = backlog.capacity() / 8;
    // The rest must hold what arrives until the next slot begins.
    slotThreshold = backlog.capacity() * 3 / 4;
    Arrays.fill(shedSlots, -1);
  }

  /// Verifies, queues or sheds a datagram that passed the filter.
  ///
  /// @param source the [org.vexor.packet.overload.SourceKey] of the sender's address
  void offer(ShredView headers, MemorySegment datagram, long offset, long source, long receivedNs) {
    polled++;
    newestReceivedNs = receivedNs;
    if (!isQueueing) {
      stage.onShred(headers, datagram, offset, source, receivedNs);
    } else if (!discardIfShed(headers) && !discardIfLate(headers)) {
      if (backlog.isFull() || isFullOfJunk()) {
        backlog.remove(onQueued);
      }
      backlog.add(datagram, offset, headers.length(), source, receivedNs);
    }
  }

  private boolean isOverloaded(int threshold) {
    return backlog.size() >= threshold && validShare >= MIN_VALID_SHARE;
  }

  private boolean isFullOfJunk() {
    return backlog.size() >= lateThreshold
        && samples == VALID_SHARE_SAMPLES
        && junkShare > 1 - MIN_VALID_SHARE;
  }

  private boolean discardIfLate(ShredView headers) {
    return (isOverloaded(lateThreshold) || !stage.verifiesLateShreds())
        && assembler.discardIfLate(headers);
  }

  private boolean discardIfShed(ShredView headers) {
    int index = slotIndex(headers.slot());
    boolean isShed =
        shedSlots[index] == headers.slot() && (hasDataShred[index] || !headers.isData());
    if (isShed) {
      counters.countShredOfShedSlot();
    }
    return isShed;
  }

  /// Processes some queued shreds, and returns their number. Call it after each poll for datagrams.
  int drain() {
    // Under load, io_uring returns an empty poll whenever it has used up its buffers.
    if (polled >= FULL_POLL) {
      burst = Math.min(burst + polled, MAX_DIRECT_BURST);
    } else if (!wasPollFull) {
      burst = 0;
    }
    wasPollFull = polled >= FULL_POLL;
    polled = 0;
    int work = 0;
    remainingChecks = burst > 0 ? DRAIN_LIMIT_BUSY : DRAIN_LIMIT;
    for (; remainingChecks > 0 && work < MAX_REMOVED_PER_DRAIN && !backlog.isEmpty(); work++) {
      backlog.remove(onQueued);
    }
    if (work > 0 && backlog.isEmpty()) {
      counters.setBacklogDelayNs(0);
      validShare = 0;
      junkShare = 0;
      samples = 0;
      Arrays.fill(shedSlots, -1);
    }
    isQueueing = burst == MAX_DIRECT_BURST || !backlog.isEmpty();
    return work;
  }

  private void onQueued(
      MemorySegment memory, long offset, int length, long source, long receivedNs) {
    counters.setBacklogDelayNs(newestReceivedNs - receivedNs);
    ShredRefusal _ = queuedHeaders.parseHeaders(memory, offset, length);
    // The range of accepted slots may have moved while the shred was queued.
    ShredRefusal refusal = window.filter().check(queuedHeaders);
    if (refusal != ShredRefusal.NONE) {
      counters.countRefused(refusal);
    } else if (discardIfShed(queuedHeaders)) {
      return;
    } else if (discardIfLate(queuedHeaders)) {
      sample(true, false);
    } else {
      remainingChecks--;
      long unneededBefore = unneededShreds();
      boolean isValid = verify(queuedHeaders, memory, offset, source, receivedNs);
      sample(isValid, !isValid && unneededShreds() == unneededBefore);
    }
  }

  /// The number of shreds that were not kept although they may be genuine.
  private long unneededShreds() {
    return counters.duplicates()
        + counters.surplus()
        + assembler.count(ShredFate.SLOT_ABANDONED)
        + assembler.count(ShredFate.SLOT_TOO_OLD);
  }

  private void sample(boolean isValid, boolean isJunk) {
    samples = Math.min(samples + 1, VALID_SHARE_SAMPLES);
    validShare += ((isValid ? 1 : 0) - validShare) / samples;
    junkShare += ((isJunk ? 1 : 0) - junkShare) / samples;
  }

  /// Returns whether the shred was valid, and not a copy of one that was received before.
  private boolean verify(
      ShredView headers, MemorySegment datagram, long offset, long source, long receivedNs) {
    long slot = headers.slot();
    int index = slotIndex(slot);
    boolean mayShed = isOverloaded(slotThreshold) && !assembler.hasSeen(slot);
    long keptBefore = assembler.count(ShredFate.KEPT);
    stage.verify(headers, datagram, offset, source, receivedNs);
    boolean isKept = assembler.count(ShredFate.KEPT) > keptBefore;
    if (mayShed && isKept) {
      shedSlots[index] = slot;
      counters.countShedSlot();
    }
    if (isKept && shedSlots[index] == slot) {
      hasDataShred[index] = headers.isData();
    }
    return isKept;
  }

  private static int slotIndex(long slot) {
    return (int) slot & (SLOT_TABLE_SIZE - 1);
  }

  /// Verifies or sheds all queued shreds.
  void finish() {
    while (drain() > 0) {}
  }
}
