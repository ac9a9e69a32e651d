package org.vexor.bench.mainnet;

import java.util.NavigableMap;
import java.util.Set;
import java.util.stream.Stream;

/// The clock of a run, and when each slot and fault happens. Thread-safe.
final class Timeline {
  static final int SLOT_MS = 214;
  static final long NEVER = Long.MAX_VALUE / 2;

  /// Fixed, because certificates depend on it and runs of all lengths share the cached blocks.
  private static final int SLOTS_BEFORE_EPOCH = 96;

  /// The node may begin its output anywhere in these first slots.
  private static final int JOIN_SLOTS = 16;

  private static final int WITHHELD_SLOTS = 12;
  private static final int DISK_STALL_MS = 20_000;

  /// The certificates of this many blocks before the lost ones may be lost with them.
  private static final int UNPROVABLE_BLOCKS = 2;

  /// This many blocks may still be arriving or in repair when the outage begins.
  private static final int UNREPAIRED_BLOCKS = 3;

  enum Fault {
    EPOCH,
    RPC,
    OUTAGE,
    KILL,
    DISK,
    GAP,
    PURGE
  }

  /// Excludes its end.
  record Interval(long fromMs, long toMs) {
    static final Interval NONE = new Interval(NEVER, NEVER);

    boolean contains(long ms) {
      return ms >= fromMs && ms < toMs;
    }

    boolean isScheduled() {
      return fromMs != NEVER;
    }

    @Override
    public String toString() {
      return isScheduled() ? "%.1f-%.1f s".formatted(fromMs / 1e3, toMs / 1e3) : "none";
    }
  }

  final long firstSlot;
  final long durationMs;
  final Interval rpcDown;
  final Interval outage;
  final Interval nodeDown;
  final Interval diskStall;
  final Interval withheld;

  /// The first third of the outage. When it ends, peers purge these slots and all earlier ones.
  final Interval purged;

  final Interval steady;
  private volatile long startMs = NEVER;

  Timeline(long durationMs, Set<Fault> faults, long outageMs, long warmUpMs) {
    this.durationMs = durationMs;
    firstSlot =
        1121L * Validators.SLOTS_PER_EPOCH
            - (faults.contains(Fault.EPOCH) ? SLOTS_BEFORE_EPOCH : 300_000);
    rpcDown = interval(faults.contains(Fault.RPC), 16_000, durationMs / 5);
    outage =
        interval(
            faults.contains(Fault.OUTAGE) || faults.contains(Fault.PURGE),
            durationMs / 2,
            outageMs);
    purged = interval(faults.contains(Fault.PURGE), outage.fromMs(), outageMs / 3);
    nodeDown = interval(faults.contains(Fault.KILL), durationMs * 7 / 10, durationMs / 100);
    diskStall =
        interval(
            faults.contains(Fault.DISK),
            durationMs * 8 / 10,
            Math.min(DISK_STALL_MS, durationMs / 6));
    withheld =
        interval(
            faults.contains(Fault.GAP), durationMs * 88 / 100, WITHHELD_SLOTS * (long) SLOT_MS);
    long firstFaultMs =
        Stream.of(outage, nodeDown, diskStall, withheld)
            .mapToLong(Interval::fromMs)
            .reduce(durationMs, Math::min);
    // Ends early, so that its last block can be repaired before the fault.
    steady = new Interval(warmUpMs, firstFaultMs - 2_000);
  }

  private static Interval interval(boolean enabled, long fromMs, long lengthMs) {
    return enabled ? new Interval(fromMs, fromMs + lengthMs) : Interval.NONE;
  }

  static long monotonicMs() {
    return System.nanoTime() / 1_000_000;
  }

  void startIn(long delayMs) {
    startMs = monotonicMs() + delayMs;
  }

  /// Negative before the first slot.
  long nowMs() {
    return msAt(System.nanoTime());
  }

  long msAt(long nanoTime) {
    return nanoTime / 1_000_000 - startMs;
  }

  long slotAt(long ms) {
    return firstSlot + Math.max(0, ms) / SLOT_MS;
  }

  long startOf(long slot) {
    return (slot - firstSlot) * SLOT_MS;
  }

  /// The FEC sets of a block that its leader had produced `delayMs` ago.
  int producedSets(Block block, long delayMs) {
    return Math.clamp(nowMs() - delayMs - startOf(block.slot()), 0, SLOT_MS)
        * block.sets()
        / SLOT_MS;
  }

  boolean isWithheld(long slot) {
    return withheld.contains(startOf(slot));
  }

  boolean isPurged(long slot) {
    return nowMs() >= purged.toMs() && startOf(slot) < purged.toMs();
  }

  /// Whether the node can never get the slot's block.
  boolean isLost(long slot) {
    return isWithheld(slot) || purged.contains(startOf(slot));
  }

  /// When the first slot begins that [#isLost], or [#NEVER].
  long firstLossMs() {
    return Math.min(withheld.fromMs(), purged.fromMs());
  }

  /// Whether a gap may cover the slot, because it is lost or shortly precedes a lost block.
  boolean mayBeInGap(Chain chain, long slot) {
    return chain.finalized().tailMap(slot).keySet().stream()
        .limit(1 + UNPROVABLE_BLOCKS + (purged.isScheduled() ? UNREPAIRED_BLOCKS : 0))
        .anyMatch(this::isLost);
  }

  /// The blocks that the node must output.
  NavigableMap<Long, Block> checked(Chain chain) {
    return chain.finalized().subMap(firstSlot + JOIN_SLOTS, true, slotAt(durationMs), true);
  }

  @Override
  public String toString() {
    long boundaryMs = Math.floorMod(-firstSlot, Validators.SLOTS_PER_EPOCH) * (long) SLOT_MS;
    return "first slot %d; epoch boundary %s; RPC down %s; outage %s; purged blocks %s; node down %s; disk stall %s; withheld blocks %s; steady state %s"
        .formatted(
            firstSlot,
            boundaryMs < durationMs ? boundaryMs / 1000 + " s" : "none",
            rpcDown,
            outage,
            purged,
            nodeDown,
            diskStall,
            withheld,
            steady);
  }
}
