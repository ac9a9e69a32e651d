package org.vexor.serve.simulation;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/// The faults that one simulation run injects, each over a range of slots. They all end well before
/// the chain does, so that the node can catch up.
record FaultSchedule(List<Fault> faults) {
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
    /// The RPC node's account data is 25 slots behind. This kind and all later kinds in this enum
    /// affect only the stream consumers.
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
    /// Another node publishes blocks to NATS that will not be finalized.
    NATS_RIVAL(48);

    private final int maxSlots;

    Kind(int maxSlots) {
      this.maxSlots = maxSlots;
    }
  }

  /// A fault that is active in a range of slots, including both ends.
  record Fault(Kind kind, long firstSlot, long lastSlot) {}

  /// Picks random faults: two to six that affect the node, and two to six that affect its
  /// consumers.
  static FaultSchedule generate(RandomGenerator random) {
    List<Fault> faults = new ArrayList<>();
    generate(random, EnumSet.range(Kind.LOSS, Kind.WITHHELD), faults);
    generate(random, EnumSet.range(Kind.RPC_LAG, Kind.NATS_RIVAL), faults);
    return new FaultSchedule(faults);
  }

  private static void generate(RandomGenerator random, Set<Kind> kinds, List<Fault> faults) {
    for (int i = random.nextInt(2, 7); i > 0; i--) {
      Kind kind = List.copyOf(kinds).get(random.nextInt(kinds.size()));
      int minSlots = kind == Kind.STREAM_THREAD_STALL ? kind.maxSlots / 2 : 1;
      int durationSlots = minSlots + random.nextInt(kind.maxSlots - minSlots + 1);
      // Every fault lies between the 8th and the 58th slot after the start of the chain.
      long firstSlot = ScriptedChain.FIRST_SLOT + random.nextInt(8, 58 - durationSlots);
      faults.add(new Fault(kind, firstSlot, firstSlot + durationSlots - 1));
    }
  }

  boolean isActive(Kind kind, long slot) {
    for (Fault fault : faults) {
      if (fault.kind() == kind && fault.firstSlot() <= slot && slot <= fault.lastSlot()) {
        return true;
      }
    }
    return false;
  }
}
