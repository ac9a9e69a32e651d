package org.vexor.tpu.send;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A sender and a simulated leader, in steps of a millisecond. By default, the leader grants credit
/// like quinn, once it has read an eighth of its window.
final class StreamPacerTest {
  private static final int RUN_MS = 100_000;
  private static final int RATE_WINDOW_MS = 100;

  /// The streams that the leader has not read, at each step.
  private final List<Integer> backlogs = new ArrayList<>();

  /// The transactions that arrive at the sender at a step.
  private IntUnaryOperator arrivals = _ -> 1_000;

  /// By how much the leader has lowered its window.
  private int withheldCredit;

  /// Whether the leader grants credit only once half of it is used, like quiche.
  private boolean isQuiche;

  private boolean isAcknowledged = true;
  private int readCount;
  private boolean wasPaced;

  /// @param quota the number of streams that the leader may read at a step
  private void run(int window, IntUnaryOperator quota) {
    var pacer = new StreamPacer(0);
    int sent = 0;
    int arrived = 0;
    int limit = window;
    for (int ms = 0; ms < RUN_MS; ms++) {
      long nowNs = ms * 1_000_000L;
      arrived += arrivals.applyAsInt(ms);
      readCount += Math.min(sent - readCount, quota.applyAsInt(ms));
      if (isQuiche
          ? limit - sent <= window / 2
          : readCount + window - withheldCredit - limit > (window - withheldCredit) / 8) {
        limit = readCount + window - withheldCredit;
      }
      pacer.update(limit - sent, isAcknowledged ? 0 : sent - readCount, nowNs);
      for (; pacer.delayNs(nowNs) == 0 && sent < Math.min(limit, arrived); sent++) {
        pacer.onSent(nowNs);
      }
      wasPaced |= pacer.delayNs(nowNs) > 0;
      backlogs.add(sent - readCount);
    }
  }

  private static IntUnaryOperator perWindow(int count, int phaseMs) {
    return ms -> ms % RATE_WINDOW_MS == phaseMs ? count : 0;
  }

  @ParameterizedTest
  @CsvSource({"128, 10, 1", "128, 20, 1", "128, 40, 99", "512, 20, 50", "512, 200, 1"})
  void keepsAThrottlingLeaderBusyWithoutABacklog(int window, int perWindow, int phaseMs) {
    run(window, perWindow(perWindow, phaseMs));
    int percentile80 = backlogs.stream().sorted().toList().get(RUN_MS * 8 / 10);
    assertTrue(percentile80 <= perWindow, "backlog " + percentile80);
    assertTrue(readCount >= perWindow * (RUN_MS / 100) * 88 / 100, "read " + readCount);
  }

  @ParameterizedTest
  @CsvSource({"21, false", "21, true", "40, false", "40, true"})
  void aFloodNeverFillsALargeWindow(int floodPerWindow, boolean quiche) {
    isQuiche = quiche;
    arrivals = perWindow(floodPerWindow, 0);
    run(512, perWindow(20, 50));
    assertTrue(Collections.max(backlogs) < 512 * 3 / 4, "backlog " + Collections.max(backlogs));
  }

  @Test
  void doesNotPaceALongPath() {
    isAcknowledged = false;
    run(128, ms -> ms % 250 == 0 ? 128 : 0);
    assertFalse(wasPaced);
  }

  @Test
  void doesNotPaceAFastLeaderThatStalls() {
    run(512, ms -> ms % 1_000 < 100 ? 10 : 0);
    assertFalse(wasPaced);
  }

  @ParameterizedTest
  @ValueSource(ints = {250, 1_000, 5_000})
  void doesNotPaceBurstsToAFastLeader(int intervalMs) {
    arrivals = ms -> ms % intervalMs == 0 ? 50 + ms % 7 * 50 : 0;
    run(512, _ -> 20);
    assertFalse(wasPaced);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 60, 150})
  void doesNotPaceASlowSenderAfterTheLeaderHasLoweredItsWindow(int burst) {
    arrivals = ms -> ms % 10_000 == 5_000 ? burst : ms % 33 == 0 ? 1 : 0;
    withheldCredit = 128;
    run(256, _ -> 20);
    assertFalse(wasPaced);
  }

  @Test
  void followsALeaderThatRaisesItsRate() {
    run(128, ms -> ms >= 10_000 ? 10 : ms % 100 == 0 ? 20 : 0);
    assertTrue(readCount > 600_000, "read " + readCount);
  }
}
