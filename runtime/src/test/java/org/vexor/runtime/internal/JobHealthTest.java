package org.vexor.runtime.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class JobHealthTest {
  private static final Problem CAUSE = new Problem("the disk is full", "free some space");

  private long nowNs = Long.MAX_VALUE - 5;
  private final JobHealth job = new JobHealth("no block stored", () -> nowNs);

  @Test
  void isNotWorkingBeforeItsFirstSuccess() {
    assertEquals(
        Optional.of(new Problem("no block stored yet", "")),
        job.problem(() -> new Problem("", "")));
  }

  @Test
  void ignoresAKnownFailureUntilTheTimeoutAndThenNamesIt() {
    job.succeeded();
    nowNs += JobHealth.TIMEOUT.toNanos();
    assertEquals(Optional.empty(), job.problem(() -> CAUSE));

    nowNs++;
    assertEquals(
        Optional.of(new Problem("no block stored for 15 s: the disk is full", "free some space")),
        job.problem(() -> CAUSE));

    job.succeeded();
    assertEquals(Optional.empty(), job.problem(() -> CAUSE));
  }

  @Test
  void aProbeCountsOnlyWhileNoRealWorkFails() {
    job.succeeded();
    for (int second = 0; second < 16; second++) {
      job.attempted();
      nowNs += 1_000_000_000;
      job.probeSucceededAt(nowNs);
    }
    assertFalse(job.isWorking());

    nowNs += 10_000_000_000L;
    job.probeSucceededAt(nowNs);
    assertTrue(job.isWorking());
  }
}
