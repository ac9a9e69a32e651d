package org.vexor.serve.simulation;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/// The faults that one simulation run injects, each over a range of slots. They all end well before
/// the chain does, so that the node can catch up.
record FaultSchedule(List<Fault> faults) {
  /// Far beyond the 15 s that gossip tolerates, but within the ten minutes that repair does, so a
  /// step excuses no gap.
  private static final long CLOCK_STEP_MS = 9 * 60_000;

  /// The kinds of faults. The argument of each constant is the fault's maximum duration in slots.
  enum Kind {
    /// The network loses 10% of all packets, and turbine additionally drops 37% of its shreds.
    LOSS(40),
    /// Turbine loses two thirds of its shreds.
    HEAVY_LOSS(20),
    TURBINE_OUTAGE(30),

    /// The node is cut off from the cluster and from its RPC node.
    PARTITION(45),
    RPC_OUTAGE(45),
    /// The node is killed, and is restarted when the fault ends.
    CRASH(30),
    /// Where a slot has two blocks, turbine delivers only the one that will not be finalized.
    EQUIVOCATION(40),
    /// Where a slot has two blocks, turbine delivers the shreds of both.
    MIXED_EQUIVOCATION(40),
    /// A leader sends a block long before its slot.
    PREMATURE_BLOCK(1),
    /// Neither turbine nor repair can supply the blocks.
    WITHHELD(6),
    /// The RPC node's account data is 25 slots behind.
    RPC_LAG(45),
    /// The thread that produces the streams stalls. A stall near the maximum duration overflows
    /// that thread's queue of shreds.
    STREAM_THREAD_STALL(48),

    /// The clients read nothing.
    STALLED_CLIENTS(45),

    /// The clients read in only one of 30 steps, on average.
    SLOW_CLIENTS(45),

    /// The clients disconnect at random.
    DISCONNECTS(45),
    NATS_OUTAGE(45),
    /// The NATS server loses acknowledged messages.
    NATS_ROLLBACK(2),
    /// A round trip to the NATS server takes 50 ms.
    NATS_LATENCY(48),
    /// One in three reads of the ledger fails.
    DISK_READ_ERRORS(30),
    /// All writes to the ledger fail.
    DISK_WRITE_ERRORS(8),
    /// In each slot, one byte of a segment of the ledger changes.
    DISK_CORRUPTION(3),
    /// Every write to the ledger's disk blocks.
    DISK_STALL(48),
    /// The node's wall clock steps forward, and back when the fault ends.
    CLOCK_AHEAD(30),
    /// The node's wall clock steps back, and forward when the fault ends.
    CLOCK_BEHIND(30),
    /// See [Provider.Limit#RATE].
    PROVIDER_RATE(45),
    /// See [Provider.Limit#KEYS].
    PROVIDER_KEYS(45),
    /// See [Provider.Limit#FAR_BEHIND]; it affects the account data.
    PROVIDER_FAR_BEHIND(45);

    private final int maxSlots;

    Kind(int maxSlots) {
      this.maxSlots = maxSlots;
    }
  }

  /// A fault that is active in a range of slots, including both ends.
  record Fault(Kind kind, long firstSlot, long lastSlot) {
    @Override
    public String toString() {
      return kind + " " + firstSlot + "-" + lastSlot;
    }
  }

  /// Picks random faults: two to six of the network and the node, two to six of its streams and
  /// their consumers, and up to two of its disk. Half of all schedules get another crash.
  static FaultSchedule generate(RandomGenerator random) {
    List<Fault> faults = new ArrayList<>();
    generate(random, random.nextInt(2, 7), EnumSet.range(Kind.LOSS, Kind.WITHHELD), faults);
    generate(random, random.nextInt(2, 7), EnumSet.range(Kind.RPC_LAG, Kind.NATS_LATENCY), faults);
    generate(
        random,
        random.nextInt(3),
        EnumSet.range(Kind.DISK_READ_ERRORS, Kind.DISK_CORRUPTION),
        faults);
    if (random.nextBoolean()) {
      long slot = ScriptedChain.FIRST_SLOT + random.nextInt(8, 56);
      faults.add(new Fault(Kind.CRASH, slot, slot + random.nextInt(2)));
    }
    return new FaultSchedule(faults);
  }

  /// Picks the faults of a second node. It shares the faults of the cluster and of the NATS server
  /// with the first, and starts up to 30 slots later.
  FaultSchedule generateForSecondNode(RandomGenerator random) {
    Set<Kind> shared =
        EnumSet.of(Kind.PARTITION, Kind.RPC_OUTAGE, Kind.WITHHELD, Kind.NATS_ROLLBACK);
    List<Fault> second = new ArrayList<>(faults);
    second.removeIf(fault -> !shared.contains(fault.kind()));
    long startSlot = ScriptedChain.FIRST_SLOT + random.nextInt(30);
    second.add(new Fault(Kind.CRASH, ScriptedChain.FIRST_SLOT, startSlot));
    generate(
        random,
        random.nextInt(1, 5),
        EnumSet.of(
            Kind.TURBINE_OUTAGE,
            Kind.CRASH,
            Kind.EQUIVOCATION,
            Kind.MIXED_EQUIVOCATION,
            Kind.STREAM_THREAD_STALL,
            Kind.NATS_OUTAGE,
            Kind.NATS_LATENCY),
        second);
    return new FaultSchedule(second);
  }

  /// Adds one fault of each kind. They end by [#lastSlot], so that they do not prolong the run.
  FaultSchedule with(List<Kind> kinds, RandomGenerator random) {
    List<Fault> all = new ArrayList<>(faults);
    for (Kind kind : kinds) {
      long firstSlot = random.nextLong(ScriptedChain.FIRST_SLOT, lastSlot() + 1);
      // The first node must start in the first slot, at which the consumers begin.
      firstSlot += kind == Kind.PROVIDER_RATE && firstSlot == ScriptedChain.FIRST_SLOT ? 1 : 0;
      // A node that crashes before its ledger has recorded a block does not resume.
      firstSlot =
          kind == Kind.DISK_STALL ? Math.max(firstSlot, ScriptedChain.FIRST_SLOT + 8) : firstSlot;
      all.add(
          new Fault(
              kind, firstSlot, Math.min(lastSlot(), firstSlot + random.nextInt(kind.maxSlots))));
    }
    return new FaultSchedule(all);
  }

  /// How far the node's wall clock is ahead in a slot.
  long clockOffsetMs(long slot) {
    return (isActive(Kind.CLOCK_AHEAD, slot) ? CLOCK_STEP_MS : 0)
        - (isActive(Kind.CLOCK_BEHIND, slot) ? CLOCK_STEP_MS : 0);
  }

  private static void generate(
      RandomGenerator random, int count, Set<Kind> kinds, List<Fault> faults) {
    for (int i = 0; i < count; i++) {
      Kind kind = List.copyOf(kinds).get(random.nextInt(kinds.size()));
      int minSlots = kind == Kind.STREAM_THREAD_STALL ? kind.maxSlots / 2 : 1;
      int durationSlots = minSlots + random.nextInt(kind.maxSlots - minSlots + 1);
      // Every fault lies between the 8th and the 58th slot after the start of the chain.
      long firstSlot = ScriptedChain.FIRST_SLOT + random.nextInt(8, 58 - durationSlots);
      faults.add(new Fault(kind, firstSlot, firstSlot + durationSlots - 1));
    }
  }

  /// The last slot in which a fault is active.
  long lastSlot() {
    return faults.stream().mapToLong(Fault::lastSlot).max().orElse(ScriptedChain.FIRST_SLOT);
  }

  boolean isActive(Kind kind, long slot) {
    return isActive(kind, slot, slot);
  }

  /// Whether the fault is active in any slot of a range, including both ends.
  boolean isActive(Kind kind, long firstSlot, long lastSlot) {
    for (Fault fault : faults) {
      if (fault.kind() == kind && fault.firstSlot() <= lastSlot && firstSlot <= fault.lastSlot()) {
        return true;
      }
    }
    return false;
  }
}
