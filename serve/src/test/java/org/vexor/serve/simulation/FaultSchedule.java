package org.vexor.serve.simulation;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/// The faults of one seed, each over a range of slots. They end well before the chain does.
record FaultSchedule(List<Fault> faults) {
  enum Kind {
    /// Turbine loses a third of its shreds, and the network a tenth of all packets.
    LOSS(40),
    /// Turbine loses two thirds.
    HEAVY_LOSS(20),
    TURBINE_OUTAGE(30),
    PARTITION(45),
    RPC_OUTAGE(45),
    /// The node is killed, and restarted at the end.
    CRASH(30),
    /// Turbine delivers the losing block instead of the finalized one.
    EQUIVOCATION(40),
    /// Turbine delivers shreds of both the losing and the finalized block.
    MIXED_EQUIVOCATION(40),
    PREMATURE_BLOCK(1),
    /// Neither turbine nor any peer has the blocks.
    WITHHELD(6),
    /// The RPC node's accounts are 25 slots behind. This and the later kinds affect only consumers.
    RPC_LAG(45),
    /// The stream thread stalls; at its maximum length, long enough to fill the ring buffer.
    STREAM_THREAD_STALL(48),
    STALLED_CLIENTS(45),
    SLOW_CLIENTS(45),
    DISCONNECTS(45),
    NATS_OUTAGE(45),
    /// The server loses acknowledged messages.
    NATS_ROLLBACK(2),
    /// Another node publishes the blocks that lose.
    NATS_RIVAL(48);

    private final int maxSlots;

    Kind(int maxSlots) {
      this.maxSlots = maxSlots;
    }
  }

  record Fault(Kind kind, long first, long last) {}

  static FaultSchedule draw(RandomGenerator random) {
    List<Fault> faults = new ArrayList<>();
    draw(random, EnumSet.range(Kind.LOSS, Kind.WITHHELD), faults);
    draw(random, EnumSet.range(Kind.RPC_LAG, Kind.NATS_RIVAL), faults);
    return new FaultSchedule(faults);
  }

  private static void draw(RandomGenerator random, Set<Kind> kinds, List<Fault> faults) {
    for (int i = random.nextInt(2, 7); i > 0; i--) {
      Kind kind = List.copyOf(kinds).get(random.nextInt(kinds.size()));
      int minSlots = kind == Kind.STREAM_THREAD_STALL ? kind.maxSlots / 2 : 1;
      int slots = minSlots + random.nextInt(kind.maxSlots - minSlots + 1);
      long first = ScriptedChain.FIRST + random.nextInt(8, 58 - slots);
      faults.add(new Fault(kind, first, first + slots - 1));
    }
  }

  boolean has(Kind kind, long slot) {
    for (Fault fault : faults) {
      if (fault.kind() == kind && fault.first() <= slot && slot <= fault.last()) {
        return true;
      }
    }
    return false;
  }
}
