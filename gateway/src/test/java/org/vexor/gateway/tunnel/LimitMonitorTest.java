package org.vexor.gateway.tunnel;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.runtime.status.ComponentStatus;

final class LimitMonitorTest {
  private final List<String> warnings = new ArrayList<>();
  private final LimitMonitor monitor = new LimitMonitor(warnings::add);

  @ParameterizedTest
  @ValueSource(strings = {"connections_refused", "tunnels_evicted_early", "dropped_no_tunnel_left"})
  void warnsOnceAndStaysDegradedForThirtySeconds(String counter) {
    monitor.sample(Map.of(counter, 1));
    for (int second = 0; second < 30; second++) {
      monitor.sample(Map.of(counter, 2));
      assertEquals(ComponentStatus.State.DEGRADED, monitor.status().getFirst().state());
    }
    monitor.sample(Map.of(counter, 2));
    assertEquals(List.of(), monitor.status());
    assertEquals(1, warnings.size());
  }

  @Test
  void evictingAnsweredFlowsIsNormal() {
    monitor.sample(Map.of("tunnels_evicted", 5_000));
    assertEquals(List.of(), monitor.status());
    assertEquals(List.of(), warnings);
  }
}
