package org.vexor.tpu.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class PacerTest {
  private static final int MESSAGE_BYTES = 1_000;
  private static final int WINDOW_BYTES = 160_000;
  private static final long NS_PER_MS = 1_000_000;

  /// Sends messages as early as the pacer allows, and returns the time of the last one.
  private static long send(Pacer pacer, int messageCount, long startNs) {
    long nowNs = startNs;
    for (int i = 0; i < messageCount; i++) {
      nowNs += pacer.delayNs(nowNs);
      assertEquals(0, pacer.delayNs(nowNs));
      pacer.onSent(MESSAGE_BYTES, nowNs);
    }
    return nowNs;
  }

  @Test
  void sendsInitialBurstThenPaces() {
    var pacer = new Pacer(WINDOW_BYTES, 100 * NS_PER_MS, 0);
    // The minimum burst is 12,000 bytes (ten 1,200-byte packets). It covers 12 messages, so the
    // 13th still starts without delay.
    assertEquals(0, send(pacer, 13, 0));
    // 1.25 windows per 100 ms are 2,000 bytes per millisecond, so 100 messages take 50 ms.
    assertEquals(50, (double) send(pacer, 100, 0) / 1e6, 0.001);
  }

  @Test
  void sendsAWholeWindowAtOnceIfTheRttIsShort() {
    assertEquals(0, send(new Pacer(WINDOW_BYTES, NS_PER_MS, 0), WINDOW_BYTES / MESSAGE_BYTES, 0));
  }

  @Test
  void adaptsTheRateToTheWindowAndTheRtt() {
    var pacer = new Pacer(WINDOW_BYTES, 100 * NS_PER_MS, 0);
    long _ = send(pacer, 13, 0);
    pacer.update(2 * WINDOW_BYTES, 50 * NS_PER_MS);
    // Twice the window in half the time is four times the rate: 100 messages take 12.5 ms.
    assertEquals(12.5, (double) send(pacer, 100, 0) / 1e6, 0.001);
  }

  @Test
  void accumulatesAtMostOneBurstWhileIdle() {
    var pacer = new Pacer(WINDOW_BYTES, 100 * NS_PER_MS, 0);
    long laterNs = 60_000 * NS_PER_MS;
    // One burst allows 13 messages, so the 14th must be delayed.
    assertTrue(send(pacer, 14, laterNs) > laterNs);
  }
}
