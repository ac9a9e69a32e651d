package org.vexor.serve.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ComponentStatus.State;

final class ComponentMetricsTest {
  private static ComponentStatus componentStatus(String name) {
    return new ComponentStatus(
        name, State.READY, "", "", "", Map.of("age_ms", 500, "sent_bits_per_second", 16));
  }

  @Test
  void exportsEveryValueOnceInBaseUnits() {
    List<String> lines =
        ComponentMetrics.text(
                "run",
                "1",
                false,
                List.of(
                    componentStatus("serve-repair"),
                    componentStatus("source a"),
                    componentStatus("source b"),
                    componentStatus("source b")))
            .lines()
            .toList();
    assertTrue(
        lines.containsAll(
            List.of(
                "vexor_ready 0",
                "vexor_component_serve_repair_sent_bytes_per_second 2.0",
                "vexor_component_serve_repair_age_seconds 0.5",
                "vexor_component_source_age_seconds{source=\"b\"} 0.5")),
        lines.toString());
    assertEquals(lines.stream().distinct().toList(), lines);
  }
}
