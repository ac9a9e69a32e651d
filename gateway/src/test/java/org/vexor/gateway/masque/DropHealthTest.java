package org.vexor.gateway.masque;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.vexor.runtime.health.Problem;

final class DropHealthTest {
  private long nowNs;
  private long sent;
  private long congested;
  private long tooLarge;
  private final DropHealth health =
      new DropHealth(() -> sent, () -> congested, () -> tooLarge, () -> nowNs);

  /// Adds these counts each second, and returns the problem afterwards.
  private String run(int seconds, int newSent, int newCongested, int newTooLarge) {
    for (int i = 0; i < seconds; i++) {
      nowNs += TimeUnit.SECONDS.toNanos(1);
      sent += newSent;
      congested += newCongested;
      tooLarge += newTooLarge;
      health.sample();
    }
    return health.problem().map(Problem::reason).orElse("");
  }

  @Test
  void fewOrBriefDropsAreNoProblem() {
    assertEquals("", run(60, 98, 1, 1));
    assertEquals("", run(5, 0, 100, 0));
    assertEquals("", run(60, 0, 0, 0));
  }

  @Test
  void lastingDropsAreReportedWithTheirCauseUntilTheyEnd() {
    assertEquals("datagrams dropped for 20 s: 10 % exceed the path's capacity", run(20, 90, 10, 0));
    assertEquals("datagrams dropped for 21 s: 50 % exceed the path MTU", run(1, 50, 0, 50));
    assertEquals("", run(10, 0, 0, 0));
  }
}
