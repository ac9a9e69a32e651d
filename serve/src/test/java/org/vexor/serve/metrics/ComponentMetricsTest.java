package org.vexor.serve.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.vexor.base.Metrics;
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

  private static String export(Map<String, Number> metrics) {
    return ComponentMetrics.text(
        "run", "1", true, List.of(new ComponentStatus("a", State.READY, "", "", "", metrics)));
  }

  @Test
  void exportsTheDeclaredTypeAndHelpAlsoFromACopiedStatus() {
    var metrics = new Metrics();
    metrics.gauge("age_ms", "Age", 500);
    metrics.counterIfPositive("errors", "Errors", 0);
    var status = new ComponentStatus("a", State.READY, "", "", "", metrics);
    metrics.counter("late", "Added after the snapshot", 1);
    assertEquals(Map.of("age_ms", 500), status.metrics());
    assertThrows(UnsupportedOperationException.class, status.metrics()::clear);
    String text = export(status.metrics());
    assertTrue(text.contains("_age_seconds Age\n# TYPE vexor_component_a_age_seconds gauge"), text);
  }

  @Test
  void infersTheTypesOfAPlainMapFromItsNames() {
    String text = export(Map.of("Open now", 1, "opened", 2));
    assertTrue(text.contains("# TYPE vexor_component_a_open_now gauge"), text);
    assertTrue(text.contains("# TYPE vexor_component_a_opened untyped"), text);
  }
}
