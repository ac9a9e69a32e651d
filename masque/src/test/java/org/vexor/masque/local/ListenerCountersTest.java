package org.vexor.masque.local;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class ListenerCountersTest {
  @Test
  void evictingAnsweredFlowsIsNoLoss() {
    var counters = new ListenerCounters();
    counters.tunnelsEvicted.add(5_000);
    assertEquals(0, counters.flowsLostAtTunnelLimit());
    counters.tunnelsEvictedEarly.add(1);
    counters.tunnelsRefused.add(2);
    assertEquals(3, counters.flowsLostAtTunnelLimit());
  }
}
