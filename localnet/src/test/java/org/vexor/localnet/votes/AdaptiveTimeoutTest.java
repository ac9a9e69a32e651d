package org.vexor.localnet.votes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class AdaptiveTimeoutTest {
  private static final long SLOT_NS = 250_000_000;

  private final AdaptiveTimeout adaptiveTimeout = new AdaptiveTimeout(SLOT_NS);
  private long slot;
  private long nowNs;

  private void finalizeBlocks(int count, int slotsApart, long intervalNs) {
    for (int i = 0; i < count; i++) {
      slot += slotsApart;
      nowNs += intervalNs;
      adaptiveTimeout.finalized(slot, nowNs);
    }
  }

  @Test
  void theTimeoutFollowsASlowHostAndReturnsToOneSlot() {
    finalizeBlocks(100, 1, 2 * SLOT_NS);
    assertTrue(
        adaptiveTimeout.slotNs() > 5 * SLOT_NS && adaptiveTimeout.slotNs() < 8 * SLOT_NS,
        "" + adaptiveTimeout.slotNs());

    finalizeBlocks(40, 1, SLOT_NS);
    assertEquals(SLOT_NS, adaptiveTimeout.slotNs());
  }

  @Test
  void theWindowOfALeaderThatIsDownDoesNotCountAsSlowness() {
    finalizeBlocks(40, 5, 7 * SLOT_NS);
    assertEquals(SLOT_NS, adaptiveTimeout.slotNs());
  }
}
