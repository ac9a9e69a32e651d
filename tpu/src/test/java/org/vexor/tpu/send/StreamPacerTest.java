package org.vexor.tpu.send;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A sender that always has more to send, and a simulated leader, in steps of a millisecond.
final class StreamPacerTest {
  private static final int RUN_MS = 100_000;

  /// The streams that the leader has not read, at each step.
  private final List<Integer> backlogs = new ArrayList<>();

  private int readCount;
  private boolean wasPaced;

  /// @param quota the number of streams that the leader may read at a step
  private void run(int credit, int inFlight, IntUnaryOperator quota) {
    var pacer = new StreamPacer(0);
    int backlog = 0;
    for (int ms = 0; ms < RUN_MS; ms++) {
      long nowNs = ms * 1_000_000L;
      int read = Math.min(backlog, quota.applyAsInt(ms));
      backlog -= read;
      readCount += read;
      pacer.onCredit(credit - backlog);
      for (; pacer.delayNs(nowNs) == 0 && backlog < credit; backlog++) {
        pacer.onSent(nowNs);
      }
      if (pacer.delayNs(nowNs) == 0) {
        pacer.onCreditExhausted(inFlight, nowNs);
      } else {
        wasPaced = true;
      }
      backlogs.add(backlog);
    }
  }

  @ParameterizedTest
  @CsvSource({"128, 10, 1", "128, 20, 1", "128, 40, 99", "512, 20, 50", "512, 200, 1"})
  void keepsAThrottlingLeaderBusyWithoutABacklog(int credit, int perWindow, int phaseMs) {
    run(credit, 0, ms -> ms % 100 == phaseMs ? perWindow : 0);
    int percentile80 = backlogs.stream().sorted().toList().get(RUN_MS * 8 / 10);
    assertTrue(percentile80 <= perWindow, "backlog " + percentile80);
    assertTrue(readCount >= perWindow * (RUN_MS / 100) * 88 / 100, "read " + readCount);
  }

  @Test
  void doesNotPaceALongPath() {
    run(128, 128, ms -> ms % 250 == 0 ? 128 : 0);
    assertFalse(wasPaced);
  }

  @Test
  void doesNotPaceAFastLeaderThatStalls() {
    run(512, 0, ms -> ms % 1_000 < 100 ? 10 : 0);
    assertFalse(wasPaced);
  }

  @Test
  void followsALeaderThatRaisesItsRate() {
    run(128, 0, ms -> ms >= 10_000 ? 10 : ms % 100 == 0 ? 20 : 0);
    assertTrue(readCount > 600_000, "read " + readCount);
  }
}
