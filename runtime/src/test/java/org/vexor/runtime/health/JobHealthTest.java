package org.vexor.runtime.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobHealthTest {
  private static final Problem CAUSE = new Problem("the disk is full", "free some space");

  private long nowNs = Long.MAX_VALUE - 5;
  private final JobHealth job = new JobHealth("no block stored", () -> nowNs);

  @Test
  void isNotWorkingBeforeItsFirstSuccess() {
    assertEquals(
        Optional.of("no block stored yet"), job.problem(() -> Problem.of("")).map(Problem::reason));
  }

  @Test
  void ignoresAKnownFailureUntilTheTimeoutAndThenNamesIt() {
    job.succeeded();
    nowNs += JobHealth.TIMEOUT.toNanos();
    assertEquals(Optional.empty(), job.problem(() -> CAUSE));

    nowNs++;
    Problem problem = job.problem(() -> CAUSE).orElseThrow();
    assertEquals("no block stored for 15 s: the disk is full", problem.reason());
    assertEquals("free some space", problem.action());

    job.succeeded();
    assertEquals(Optional.empty(), job.problem(() -> CAUSE));
  }

  @ParameterizedTest
  @CsvSource({"1, true", "2, false", "100, false"})
  void atLeastHalfOfTheResultsMustBeSuccesses(int failuresPerSuccess, boolean isWorking) {
    for (int second = 0; second < 20; second++) {
      for (int i = 0; i < failuresPerSuccess; i++) {
        job.failed();
      }
      job.succeeded();
      nowNs += 1_000_000_000;
    }
    assertEquals(isWorking, job.isWorking());
  }

  @Test
  void afterAFailureIdlenessDoesNotRestoreAJobButAProbeDoes() {
    job.idle();
    assertTrue(job.isWorking());
    job.failed();
    assertFalse(job.needsProbe(), "the failure is too recent");
    nowNs += 60_000_000_000L;
    job.idle();
    assertFalse(job.isWorking());
    assertTrue(job.needsProbe());

    job.probeSucceededAt(nowNs);
    assertFalse(job.needsProbe());
    nowNs += 60_000_000_000L;
    job.idle();
    assertTrue(job.isWorking());
  }

  @Test
  void aProbeCountsOnlyWhileNoRealWorkFails() {
    job.succeeded();
    for (int second = 0; second < 17; second++) {
      job.failed();
      nowNs += 1_000_000_000;
      job.probeSucceededAt(nowNs);
    }
    assertFalse(job.isWorking());

    nowNs += 10_000_000_000L;
    job.probeSucceededAt(nowNs);
    assertTrue(job.isWorking());
  }
}
