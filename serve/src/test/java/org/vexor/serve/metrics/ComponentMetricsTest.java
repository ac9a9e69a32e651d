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
import org.vexor.runtime.status.Row;
import org.vexor.runtime.status.RowDetails;

final class ComponentMetricsTest {
  private static ComponentStatus measured(Row row) {
    return row.measured("", Metrics.of(Map.of("age_ms", 500, "sent_bits_per_second", 16))).build();
  }

  @Test
  void exportsEveryValueOnceInBaseUnits() {
    List<String> lines =
        export(
                measured(Row.named("serve-repair")),
                measured(Row.instance(RowDetails.Kind.SOURCE, "a")),
                measured(Row.instance(RowDetails.Kind.SOURCE, "b")),
                measured(Row.instance(RowDetails.Kind.SOURCE, "b")))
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

  private static String export(ComponentStatus... rows) {
    return Exposition.of(out -> ComponentMetrics.write(out, "run", "1", false, List.of(rows)));
  }

  @Test
  void exportsTheDeclaredTypeAndHelpAndAlias() {
    var metrics = new Metrics();
    metrics.gauge("age_ms", "Age", 500, "vexor_age_seconds", "of", "b");
    metrics.counterIfPositive("errors", "Errors", 0);
    var status = Row.named("a").measured("", metrics).build();
    metrics.counter("late", "Added after the snapshot", 1);
    assertEquals(Map.of("age_ms", 500), status.metrics());
    assertThrows(UnsupportedOperationException.class, status.metrics()::clear);
    String text = export(status);
    assertTrue(text.contains("\nvexor_age_seconds{of=\"b\"} 0.5\n"), text);
    assertTrue(text.contains("_age_seconds Age\n# TYPE vexor_component_a_age_seconds gauge"), text);
  }

  @Test
  void infersTheTypesOfAPlainMapFromItsNames() {
    String text =
        export(
            new ComponentStatus("a", State.READY, "", "", "", Map.of("open_now", 1, "opened", 2)));
    assertTrue(text.contains("# TYPE vexor_component_a_open_now gauge"), text);
    assertTrue(text.contains("# TYPE vexor_component_a_opened untyped"), text);
  }
}
