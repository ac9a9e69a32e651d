package org.vexor.serve.simulation;

import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/// The clock and the faults of a [SendingSimulation]. Time passes in steps, and slots at a pace
/// that the faults change. Each episode has one fault, and ends with ten healthy slots.
final class SendingFaults {
  static final long STEP_NS = 100_000_000;
  private static final int STEPS_PER_SLOT = 4;
  private static final int EPISODE_SLOTS = 50;
  private static final int HEALTHY_SLOTS = 10;
  static final int LAG_SLOTS = 25;

  /// Longer than a blockhash lasts at the normal pace, and than the sender's outage timeout.
  private static final int MAX_STALL_STEPS = 1_000;

  private static final List<Long> CLOCK_OFFSETS_MS =
      List.of(0L, 3_600_000L, 0L, -3_600_000L, 90_000L, -90_000L);

  /// Coprime with the length of an episode, so that the clock steps in all phases of one.
  private static final int STEPS_PER_CLOCK_OFFSET = 73;

  enum Fault {
    NONE,
    RPC_LAG,
    RPC_OUTAGE,
    TURBINE_OUTAGE,

    /// A load balancer passes each request to a current or a lagging RPC node.
    RPC_BALANCER,

    /// Slot notifications stop without an error.
    WEBSOCKET_OUTAGE,

    /// The cluster produces no block for a while, and the RPC node responds.
    STALL,

    /// The cluster and the RPC node are suspended for a while.
    PAUSE,
    SLOW,
    FAST,

    /// No leader can be reached. Slots are slow, so that the fault outlasts every health check.
    LEADER_OUTAGE
  }

  /// For how many slots after the first submission the provider's limits last.
  private static final int LIMITED_SLOTS = 450;

  private final RandomGenerator random;
  private final Set<Provider.Limit> limits;
  private Fault fault = Fault.NONE;
  private long stepCount;
  private long elapsedSlots = -1;
  private long nextSlotStep;
  private long replayedSlot = ExecutingChain.FIRST_SLOT;
  private long healthySinceNs;

  /// @param limits those of the RPC provider, which outlast the other faults
  SendingFaults(RandomGenerator random, Set<Provider.Limit> limits) {
    this.limits = limits;
    this.random = random;
  }

  void step() {
    stepCount++;
    healthySinceNs = isHealthy() ? healthySinceNs : nowNs();
  }

  /// Begins the next slot if it is due, and returns whether it did.
  boolean beginSlot() {
    if (stepCount < nextSlotStep) {
      return false;
    }
    elapsedSlots++;
    if (elapsedSlots % EPISODE_SLOTS == 0 && elapsedSlots > 0) {
      fault = Fault.values()[random.nextInt(Fault.values().length)];
    } else if (elapsedSlots % EPISODE_SLOTS == EPISODE_SLOTS - HEALTHY_SLOTS || isStalled()) {
      fault = Fault.NONE;
    }
    nextSlotStep =
        stepCount
            + switch (fault) {
              case STALL, PAUSE -> random.nextInt(30, MAX_STALL_STEPS);
              case SLOW, LEADER_OUTAGE -> random.nextInt(8, 13);
              case FAST -> 2;
              default -> STEPS_PER_SLOT;
            };
    replayedSlot = Math.max(replayedSlot, slot() - (fault == Fault.RPC_LAG ? LAG_SLOTS : 0));
    return true;
  }

  /// The elapsed slot after which transactions are submitted. A provider first has to fall behind.
  int firstSubmissionSlot() {
    return 20 + (everHas(Provider.Limit.FAR_BEHIND) ? Provider.FAR_BEHIND_SLOTS : 0);
  }

  boolean everHas(Provider.Limit limit) {
    return limits.contains(limit);
  }

  boolean has(Provider.Limit limit) {
    return everHas(limit)
        && elapsedSlots >= 20
        && elapsedSlots < firstSubmissionSlot() + LIMITED_SLOTS;
  }

  Fault fault() {
    return fault;
  }

  boolean isStalled() {
    return fault == Fault.STALL || fault == Fault.PAUSE;
  }

  boolean reachesLeaders() {
    return fault != Fault.LEADER_OUTAGE;
  }

  boolean isRpcDown() {
    return fault == Fault.RPC_OUTAGE || fault == Fault.PAUSE;
  }

  /// The slot that the RPC node which gets the next request has replayed.
  long nextRpcSlot() {
    return replayedSlot - (fault == Fault.RPC_BALANCER && random.nextBoolean() ? LAG_SLOTS : 0);
  }

  /// For how long there has been no fault.
  long healthyNs() {
    return isHealthy() ? nowNs() - healthySinceNs : 0;
  }

  private boolean isHealthy() {
    return fault == Fault.NONE && !has(Provider.Limit.FAR_BEHIND) && !has(Provider.Limit.RATE);
  }

  long nowNs() {
    return stepCount * STEP_NS;
  }

  /// The wall clock of the cluster and of the RPC provider.
  Instant clusterTime() {
    return Instant.ofEpochMilli(1_800_000_000_000L + nowNs() / 1_000_000);
  }

  /// The sender's wall clock, which cycles through [#CLOCK_OFFSETS_MS] during all other faults.
  long unixMs() {
    int index = (int) (stepCount / STEPS_PER_CLOCK_OFFSET % CLOCK_OFFSETS_MS.size());
    return clusterTime().toEpochMilli() + CLOCK_OFFSETS_MS.get(index);
  }

  long elapsedSlots() {
    return elapsedSlots;
  }

  long slot() {
    return ExecutingChain.FIRST_SLOT + Math.max(0, elapsedSlots);
  }
}
