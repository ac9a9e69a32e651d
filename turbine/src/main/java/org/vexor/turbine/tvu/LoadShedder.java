package org.vexor.turbine.tvu;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.vexor.turbine.block.BlockAssembler;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;

/// Passes Turbine shreds to the [VerifyStage]: directly while verification keeps up, and otherwise
/// through a [Backlog], so that the receive ring does not overflow. Not thread-safe.
///
/// Overload is measured as the *lag*: the number of queued shreds that proved valid and new while
/// the oldest one waited. Invalid and replayed shreds do not add to it. As it grows, these are
/// shed:
///
/// 1. Surplus shreds, of FEC sets that are recovered or have enough shreds queued.
/// 2. Each slot that begins, except for its first shred. That shred opens the slot, so that it is
///    either repaired or reported as abandoned.
///
/// A full backlog drops nothing: further shreds are verified directly, which slows reception.
final class LoadShedder {
  /// A poll that returns this many shreds has probably left more on the ring.
  private static final int FULL_POLL = 64;

  /// Queueing starts after this many shreds in consecutive full polls: a few milliseconds of work.
  private static final int MAX_DIRECT_BURST = 512;

  // The maximum numbers of queued shreds to verify after a full poll, and after any other.
  private static final int DRAIN_LIMIT_BUSY = 16;
  private static final int DRAIN_LIMIT = 64;

  /// Includes the shreds that are discarded, which cost little.
  private static final int MAX_REMOVED_PER_DRAIN = 256;

  /// A forged shred with a genuine signature can make a set appear to have enough shreds queued.
  /// Queued shreds are therefore not trusted for this long after any shred has failed verification.
  private static final long DISTRUST_NS = TimeUnit.MINUTES.toNanos(1);

  private static final int SET_TABLE_BITS = 10;
  private static final int SLOT_TABLE_SIZE = 64;

  private final VerifyStage stage;
  private final BlockAssembler assembler;
  private final SlotWindow window;
  private final IntakeCounters counters;
  private final LongSupplier clockNs;
  private final Backlog backlog;
  private final Backlog.Handler onQueued = this::onQueued;
  private final ShredView queuedHeaders = new ShredView();
  private final int surplusLag;
  private final int slotLag;
  private final long seed;

  // A direct-mapped table of FEC sets, with the Merkle leaf indexes that were queued for each.
  private final long[] setKeys = new long[1 << SET_TABLE_BITS];
  private final long[] queuedLeaves = new long[1 << SET_TABLE_BITS];

  /// A direct-mapped set of the slots that were shed since the backlog was last empty.
  private final long[] shedSlots = new long[SLOT_TABLE_SIZE];

  /// The number of shreds offered since the last [#drain].
  private int polled;

  private int burst;
  private boolean isQueueing;
  private int remainingChecks;

  /// The total number of queued shreds that proved valid and new.
  private long useful;

  private long lag;
  private long failures;
  private long distrustEndNs;
  private boolean trustsQueued = true;

  LoadShedder(
      VerifyStage stage,
      BlockAssembler assembler,
      SlotWindow window,
      IntakeCounters counters,
      LongSupplier clockNs,
      long backlogBytes) {
    this.stage = stage;
    this.assembler = assembler;
    this.window = window;
    this.counters = counters;
    this.clockNs = clockNs;
    backlog = new Backlog(backlogBytes);
    surplusLag = backlog.capacity() / 16;
    // The lag trails the backlog's length, so much of the capacity must remain at this point.
    slotLag = backlog.capacity() * 3 / 8;
    seed = clockNs.getAsLong();
    distrustEndNs = seed;
    Arrays.fill(shedSlots, -1);
  }

  /// Verifies, queues or sheds a datagram that passed the filter.
  ///
  /// @param source the [org.vexor.packet.overload.SourceKey] of the sender's address
  void offer(ShredView headers, MemorySegment datagram, long offset, long source, long receivedNs) {
    polled++;
    if (!isQueueing) {
      stage.onShred(headers, datagram, offset, source, receivedNs);
    } else if (discard(headers)) {
      return;
    } else if (hasEnoughQueued(headers) && lag >= surplusLag && trustsQueued) {
      counters.countShedSurplus();
    } else if (backlog.isFull()) {
      verify(headers, datagram, offset, source, receivedNs);
    } else {
      backlog.add(datagram, offset, headers.length(), source, receivedNs, useful);
    }
  }

  /// Counts and discards a shred if it is late or its slot is shed.
  private boolean discard(ShredView headers) {
    if (shedSlots[slotIndex(headers.slot())] == headers.slot()) {
      counters.countShredOfShedSlot();
      return true;
    }
    return (lag >= surplusLag || !stage.verifiesLateShreds()) && assembler.discardIfLate(headers);
  }

  /// Records a shred, and returns whether enough others preceded it to recover its FEC set.
  private boolean hasEnoughQueued(ShredView headers) {
    long key = DeferredShreds.setKey(headers, seed);
    int index = (int) (key >>> (Long.SIZE - SET_TABLE_BITS));
    long leaves = setKeys[index] == key ? queuedLeaves[index] : 0;
    setKeys[index] = key;
    queuedLeaves[index] = leaves | 1L << headers.leafIndex();
    return Long.bitCount(leaves) >= ShredLayout.SET_SHREDS;
  }

  /// Processes some queued shreds, and returns their number. Call it after each poll for datagrams.
  int drain() {
    burst = polled < FULL_POLL ? 0 : Math.min(burst + polled, MAX_DIRECT_BURST);
    polled = 0;
    int work = 0;
    remainingChecks = burst > 0 ? DRAIN_LIMIT_BUSY : DRAIN_LIMIT;
    for (; remainingChecks > 0 && work < MAX_REMOVED_PER_DRAIN && !backlog.isEmpty(); work++) {
      lag = useful - backlog.oldestStamp();
      backlog.remove(onQueued);
    }
    if (work > 0) {
      updateTrust();
      if (backlog.isEmpty()) {
        lag = 0;
        Arrays.fill(shedSlots, -1);
      }
    }
    isQueueing = burst == MAX_DIRECT_BURST || !backlog.isEmpty();
    return work;
  }

  private void updateTrust() {
    long nowNs = clockNs.getAsLong();
    if (stage.failures() != failures) {
      failures = stage.failures();
      distrustEndNs = nowNs + DISTRUST_NS;
    }
    trustsQueued = nowNs - distrustEndNs >= 0;
  }

  private void onQueued(
      MemorySegment memory, long offset, int length, long source, long receivedNs) {
    ShredRefusal _ = queuedHeaders.parseHeaders(memory, offset, length);
    // The range of accepted slots may have moved while the shred was queued.
    ShredRefusal refusal = window.filter().check(queuedHeaders);
    if (refusal != ShredRefusal.NONE) {
      counters.countRefused(refusal);
    } else if (!discard(queuedHeaders)) {
      remainingChecks--;
      long before = stage.newShreds();
      verify(queuedHeaders, memory, offset, source, receivedNs);
      useful += stage.newShreds() - before;
    }
  }

  private void verify(
      ShredView headers, MemorySegment datagram, long offset, long source, long receivedNs) {
    long slot = headers.slot();
    // A high lag with a short backlog is the end of a pause, not overload.
    boolean mayShed = lag >= slotLag && backlog.size() >= slotLag && !assembler.hasSeen(slot);
    stage.verify(headers, datagram, offset, source, receivedNs);
    if (mayShed && assembler.hasSeen(slot)) {
      shedSlots[slotIndex(slot)] = slot;
      counters.countShedSlot();
    }
  }

  private static int slotIndex(long slot) {
    return (int) slot & (SLOT_TABLE_SIZE - 1);
  }

  /// Verifies or sheds all queued shreds.
  void finish() {
    while (drain() > 0) {}
  }
}
