package org.vexor.tpu.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.SplittableRandom;
import java.util.function.LongUnaryOperator;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/// Runs the slot clock against a simulated cluster that stalls and changes its pace. The RPC node
/// is polled once per estimated slot duration, and the newest shred slot is reported on every tick.
final class SlotClockPropertiesTest {
  private static final long TICK_MS = 10;
  private static final long MS = 1_000_000;

  enum Sources {
    SHREDS,
    RPC,
    BOTH
  }

  private static final class Cluster {
    final SplittableRandom random;
    final SlotClock clock = new SlotClock(SlotClock.DEFAULT_SLOT_NS);
    final Sources sources;

    /// Maps the true slot to the RPC node's answer.
    LongUnaryOperator rpc = LongUnaryOperator.identity();

    long slot = 1_000_000;
    long slotMs = 400;
    long progressMs;
    long nowNs;
    long pollDueNs;
    long answerCount;
    boolean isStalled;
    boolean isReachable = true;

    Cluster(long seed, Sources sources) {
      this.random = new SplittableRandom(seed);
      this.sources = sources;
      nowNs = random.nextLong();
      pollDueNs = nowNs;
      run(10_000);
    }

    void run(long durationMs) {
      run(durationMs, () -> {});
    }

    void run(long durationMs, Runnable check) {
      for (long elapsedMs = 0; elapsedMs < durationMs; elapsedMs += TICK_MS) {
        nowNs += TICK_MS * MS;
        progressMs += isStalled ? 0 : TICK_MS;
        slot += progressMs / slotMs;
        progressMs %= slotMs;
        if (isReachable && sources != Sources.RPC) {
          clock.observe(SlotSource.SHREDS, slot, nowNs);
        }
        if (isReachable && sources != Sources.SHREDS && nowNs - pollDueNs >= 0) {
          answerCount++;
          clock.observe(SlotSource.RPC, rpc.applyAsLong(slot), nowNs);
          pollDueNs = nowNs + clock.slotNs(nowNs);
        }
        check.run();
      }
    }

    SlotEstimate estimate() {
      return clock.estimate(nowNs).orElseThrow();
    }

    void assertErrorAtMost(long maxSlots, long durationMs) {
      run(
          durationMs,
          () ->
              assertTrue(
                  Math.abs(estimate().slot() - slot) <= maxSlots,
                  () -> estimate() + " in slot " + slot + " of " + slotMs + " ms"));
    }
  }

  @Property(tries = 60, seed = "1")
  void followsAnyPaceAfterPauses(@ForAll long seed, @ForAll Sources sources) {
    var cluster = new Cluster(seed, sources);
    for (int phase = 0; phase < 4; phase++) {
      cluster.isStalled = true;
      cluster.run(cluster.random.nextLong(5_000));
      cluster.isStalled = false;
      cluster.slotMs = cluster.random.nextLong(100, 1_001);
      cluster.progressMs = 0;
      cluster.run(2_000);
      // Until the new pace is measured, the error is that of one interval between reports.
      cluster.assertErrorAtMost(10, 70_000);
      cluster.assertErrorAtMost(2, 5_000);
    }
  }

  @Property(tries = 30, seed = "2")
  void standsStillWhileTheRpcNodeDoes(@ForAll long seed, @ForAll boolean hasShreds) {
    var cluster = new Cluster(seed, hasShreds ? Sources.BOTH : Sources.RPC);
    cluster.isStalled = true;
    cluster.run(1_000);
    cluster.assertErrorAtMost(0, cluster.random.nextLong(1_000, 200_000));
    assertTrue(cluster.estimate().latest() <= cluster.slot + 18);
    cluster.isStalled = false;
    cluster.assertErrorAtMost(2, 30_000);
  }

  @Property(tries = 100, seed = "3")
  void recoversWithinTwoSecondsOfAnOutage(
      @ForAll long seed, @ForAll Sources sources, @ForAll boolean hasStalled) {
    var cluster = new Cluster(seed, sources);
    cluster.isReachable = false;
    cluster.isStalled = hasStalled;
    cluster.slotMs = cluster.random.nextLong(200, 800);
    cluster.run(cluster.random.nextLong(600_000));
    cluster.slotMs = 400;
    cluster.isReachable = true;
    cluster.isStalled = false;
    cluster.run(2_000);
    cluster.assertErrorAtMost(2, 30_000);
  }

  @Property(tries = 60, seed = "4")
  void followsTheCurrentNodeBehindALoadBalancer(
      @ForAll long seed, @ForAll boolean isStuck, @ForAll boolean isRoundRobin) {
    var cluster = new Cluster(seed, Sources.RPC);
    long lag = cluster.random.nextLong(1, 500);
    long stuckSlot = cluster.slot - lag;
    LongUnaryOperator lagging = slot -> isStuck ? stuckSlot : slot - lag;
    cluster.rpc = slot -> cluster.answerCount % 2 == 0 ? lagging.applyAsLong(slot) : slot;
    cluster.assertErrorAtMost(2, 5_000);
    if (!isRoundRobin) {
      cluster.rpc =
          slot ->
              cluster.answerCount % 6 != 0 && cluster.random.nextBoolean()
                  ? lagging.applyAsLong(slot)
                  : slot;
    }
    cluster.assertErrorAtMost(isRoundRobin ? 2 : 7, 60_000);
    cluster.isStalled = true;
    cluster.assertErrorAtMost(7, 60_000);
  }

  @Property(tries = 30, seed = "5")
  void findsTheCurrentNodeAfterFollowingALaggingOne(@ForAll long seed) {
    var cluster = new Cluster(seed, Sources.RPC);
    long lag = cluster.random.nextLong(20, 500);
    cluster.rpc = slot -> slot - lag;
    cluster.run(5_000);
    assertEquals((double) (cluster.slot - lag), (double) cluster.estimate().slot(), 2);
    cluster.rpc = slot -> cluster.answerCount % 2 == 0 ? slot - lag : slot;
    cluster.run(3_000);
    cluster.assertErrorAtMost(2, 30_000);
  }

  @Property(tries = 100, seed = "6")
  void ignoresIsolatedWildValues(
      @ForAll long seed, @ForAll long wildValue, @ForAll boolean isStalled) {
    var cluster = new Cluster(seed, Sources.RPC);
    cluster.isStalled = isStalled;
    cluster.rpc =
        slot -> {
          long offset = cluster.random.nextLong(40, 5_000);
          return switch ((int) (cluster.answerCount % 60)) {
            case 0 -> slot + offset;
            case 20 -> slot - offset;
            case 40 -> wildValue;
            default -> slot;
          };
        };
    cluster.assertErrorAtMost(2, 120_000);
  }
}
