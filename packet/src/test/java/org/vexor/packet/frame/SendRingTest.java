package org.vexor.packet.frame;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.ValueLayout;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.TrafficCounters;

/// Tests the memory of a send queue whose datagrams vary in size.
final class SendRingTest {
  @Test
  void queuedDatagramsNeverOverlapAndSmallOnesFillEverySlot() {
    SendRing ring =
        SendRing.allocate(EngineOptions.DEFAULT.withFrames(2, 64), new TrafficCounters());
    assertEquals(64 * 2048, ring.segment().byteSize());
    var random = new Random(1);
    for (int i = 0; i < 40_000; i++) {
      boolean isSmallPhase = i < 10_000;
      int length = 1 + random.nextInt(isSmallPhase || random.nextInt(8) > 0 ? 2048 : 65_527);
      long offset = ring.reserve(length);
      if (offset >= 0) {
        ring.segment().asSlice(offset, length).fill((byte) i);
        ring.commit(length, 0, 0, i);
      } else {
        assertTrue(isSmallPhase ? ring.size() == 64 : ring.size() > 0);
        for (int left = 1 + random.nextInt(ring.size()); left > 0; left--) {
          int slot = ring.slot(0);
          var payload = ring.segment().asSlice(ring.offset(slot), ring.length(slot));
          assertEquals((byte) ring.port(slot), payload.get(ValueLayout.JAVA_BYTE, 0));
          assertEquals(-1, payload.asSlice(1).mismatch(payload.asSlice(0, payload.byteSize() - 1)));
          ring.pop(1);
        }
      }
    }
  }
}
