package org.vexor.gossip.service;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.gossip.service.WakeupLimiter.BATCH_SIZE;
import static org.vexor.gossip.service.WakeupLimiter.INTERVAL_NS;

import org.junit.jupiter.api.Test;

final class WakeupLimiterTest {
  private final WakeupLimiter limiter = new WakeupLimiter(0);

  @Test
  void aMessageAfterAQuietIntervalIsNotDelayed() {
    assertTrue(limiter.tryAcquire(1, 0));
    assertFalse(limiter.tryAcquire(0, INTERVAL_NS));
    assertTrue(limiter.tryAcquire(1, INTERVAL_NS + 1));
  }

  @Test
  void aPartialBatchWaitsForTheEndOfTheInterval() {
    assertTrue(limiter.tryAcquire(1, 0));
    assertFalse(limiter.tryAcquire(BATCH_SIZE - 1, INTERVAL_NS - 1));
    assertTrue(limiter.tryAcquire(BATCH_SIZE - 1, INTERVAL_NS));
    assertFalse(limiter.tryAcquire(1, INTERVAL_NS + 1));
  }

  @Test
  void aFullBatchIsNotDelayed() {
    assertTrue(limiter.tryAcquire(1, 0));
    assertTrue(limiter.tryAcquire(BATCH_SIZE, 1));
  }
}
