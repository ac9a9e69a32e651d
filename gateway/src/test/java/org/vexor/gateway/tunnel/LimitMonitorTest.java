package org.vexor.gateway.tunnel;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.runtime.status.ComponentStatus;

final class LimitMonitorTest {
  private final List<String> warnings = new ArrayList<>();
  private final LimitMonitor monitor = new LimitMonitor(warnings::add);

  @ParameterizedTest
  @CsvSource({"1, 0", "0, 1"})
  void warnsOnceAndStaysDegradedForThirtySeconds(long refused, long evicted) {
    monitor.sample(refused, evicted);
    for (int second = 0; second < 30; second++) {
      monitor.sample(2 * refused, 2 * evicted);
      assertEquals(ComponentStatus.State.DEGRADED, monitor.status().getFirst().state());
    }
    monitor.sample(2 * refused, 2 * evicted);
    assertEquals(List.of(), monitor.status());
    assertEquals(1, warnings.size());
  }
}
