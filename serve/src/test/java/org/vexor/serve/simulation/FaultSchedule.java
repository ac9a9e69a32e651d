package org.vexor.serve.simulation;

import java.util.ArrayList;
import java.util.List;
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
    /// Turbine delivers the block that loses instead of the finalized one.
    EQUIVOCATION(40),
    /// Turbine delivers shreds of both.
    MIXED_EQUIVOCATION(40),
    PREMATURE_BLOCK(1),
    /// Neither turbine nor any peer has the blocks.
    WITHHELD(6);

    private final int maxSlots;

    Kind(int maxSlots) {
      this.maxSlots = maxSlots;
    }
  }

  record Fault(Kind kind, long first, long last) {}

  static FaultSchedule draw(RandomGenerator random) {
    List<Fault> faults = new ArrayList<>();
    for (int i = random.nextInt(2, 7); i > 0; i--) {
      Kind kind = Kind.values()[random.nextInt(Kind.values().length)];
      int slots = 1 + random.nextInt(kind.maxSlots);
      long first = ScriptedChain.FIRST + random.nextInt(8, 58 - slots);
      faults.add(new Fault(kind, first, first + slots - 1));
    }
    return new FaultSchedule(faults);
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
