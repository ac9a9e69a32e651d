package org.vexor.packet;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/// Tests [ModeratedWait] on a simulated clock. At low packet rates it awaits the next packet. From
/// 25,000 packets per second upward it pauses for a fixed time instead.
final class ModeratedWaitTest {
  private static final long TIMEOUT_NS = 50_000_000;

  private long nowNs;
  private int awaits;
  private int pauses;
  private final ModeratedWait moderatedWait =
      new ModeratedWait(_ -> awaits++, _ -> pauses++, () -> nowNs);

  @Test
  void neverPausesAtALowAverageRateWithBursts() {
    for (int burst = 0; burst < 100; burst++) {
      receive(64, 2_000);
      nowNs += 10_000_000;
    }
    assertEquals(0, pauses);
    assertEquals(6_400, awaits);
  }

  @Test
  void pausesAfterEveryBusyCycleAtAHighRate() {
    receive(5_000, 10_000);
    awaits = 0;
    pauses = 0;
    receive(5_000, 10_000);
    assertEquals(0, awaits);
    assertEquals(5_000, pauses);
  }

  @Test
  void blocksAfterAnEmptyPauseAndStopsPausingWhenTheRateFalls() {
    receive(5_000, 10_000);
    awaits = 0;
    pauses = 0;
    moderatedWait.idle(0, TIMEOUT_NS);
    assertEquals(1, awaits);
    receive(10, 100_000_000);
    assertEquals(0, pauses);
  }

  /// Simulates packets that arrive at a fixed interval. Each causes one event loop cycle that does
  /// work (`idle(1, ...)`) and one that does none (`idle(0, ...)`).
  private void receive(int packets, long intervalNs) {
    for (int i = 0; i < packets; i++) {
      nowNs += intervalNs;
      moderatedWait.idle(1, TIMEOUT_NS);
      moderatedWait.idle(0, TIMEOUT_NS);
    }
  }
}
