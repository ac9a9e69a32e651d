package org.vexor.runtime.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.vexor.base.CpuLimits.Limit;

final class CpuShortageTest {
  private long dropsPerSecond;
  private long delayNs;
  private long drops;
  private long periods;
  private long throttled;
  private final CpuShortage cpu =
      new CpuShortage(
          () -> delayNs,
          () -> drops,
          () -> List.of(new Limit(Path.of("/docker/abc"), 0.5, periods, throttled)));

  @Test
  void namesTheLimitThatDelaysTheNode() {
    run(5, 2_000, 10);
    Problem problem = cpu.problem().orElseThrow();
    assertEquals(
        "shreds waited about 2.0 s for the CPU; the node was throttled by the CPU limit of 0.50"
            + " cores in cgroup /docker/abc",
        problem.reason());
    assertTrue(problem.action().startsWith("raise or remove the CPU limit"), problem::action);
    run(10, 0, 0);
    assertEquals(Optional.empty(), cpu.problem());
  }

  @Test
  void advisesMoreCpuIfNoLimitIsTheCause() {
    run(5, 2_000, 0);
    assertEquals(CpuShortage.ADD_CPU, cpu.problem().orElseThrow().action());
  }

  @Test
  void throttlingWithoutADelayAndASinglePauseAreNoProblem() {
    run(100, 50, 10);
    run(1, 900, 10);
    assertEquals(Optional.empty(), cpu.problem());
  }

  @Test
  void dropsWithoutADelayAreAShortageOnlyWhileTheNodeIsThrottled() {
    run(100, 0, 10);
    dropsPerSecond = 100;
    run(5, 0, 0);
    assertEquals(Optional.empty(), cpu.problem());
    run(3, 0, 10);
    assertEquals(
        "shreds were dropped at a full buffer; the node was throttled by the CPU limit of 0.50"
            + " cores in cgroup /docker/abc",
        cpu.problem().orElseThrow().reason());
  }

  private void run(int seconds, long delayMs, int throttledPerSecond) {
    delayNs = delayMs * 1_000_000;
    for (int i = 0; i < seconds; i++) {
      drops += dropsPerSecond;
      periods += 10;
      throttled += throttledPerSecond;
      cpu.tick();
    }
  }
}
