package org.vexor.packet.xdp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.vexor.linux.xdp.XdpStatistics;
import org.vexor.packet.DropReason;

final class SocketDropsTest {
  private final SocketDrops drops = new SocketDrops();
  private final Map<DropReason, Long> counted = new EnumMap<>(DropReason.class);

  private void sample(long rxDropped, long fillRingEmpty) {
    drops.count(
        new XdpStatistics(rxDropped, 0, 0, 0, fillRingEmpty, 0),
        false,
        (reason, count) -> counted.merge(reason, count, Long::sum));
  }

  @Test
  void aSampleInTheMiddleOfADropInventsNoOversizedPacket() {
    sample(99, 100);
    sample(200, 200);
    assertEquals(Map.of(DropReason.RECEIVE_NO_FRAME, 200L), counted);

    sample(203, 200);
    assertEquals(
        Map.of(DropReason.RECEIVE_NO_FRAME, 200L, DropReason.RECEIVE_TRUNCATED, 3L), counted);
  }
}
