package org.vexor.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ComponentStatus.State;

final class TvuOverloadTest {
  private static final ComponentStatus READY =
      new ComponentStatus("TVU", State.READY, "port 9004", "", "", Map.of());

  private long delayNs;
  private final TvuOverload overload =
      new TvuOverload(() -> delayNs, List.of(new RecentDrops(() -> 10, () -> 90)));

  @Test
  void isDegradedWhileShredsWaitOverASecond() {
    delayNs = 1_000_000_000;
    assertEquals(READY, overload.apply(READY));
    delayNs++;
    assertEquals(State.DEGRADED, overload.apply(READY).state());
    assertEquals("port 9004; shreds wait over a second", overload.apply(READY).reason());
  }

  @Test
  void reportsDropsRatherThanTheDelay() {
    delayNs = Long.MAX_VALUE;
    for (int second = 0; second < 5; second++) {
      overload.sample();
    }
    assertEquals("port 9004; dropping 10 % of packets", overload.apply(READY).reason());
  }
}
