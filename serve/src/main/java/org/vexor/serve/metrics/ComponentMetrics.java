package org.vexor.serve.metrics;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.vexor.base.Metrics;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.RowDetails;
import org.vexor.serve.version.BuildInfo;

/// Exports the status of a program's components as Prometheus metrics, with the names and types
/// that they declare. A row is the status of one component, as `vexor status` lists it.
public final class ComponentMetrics {
  private static final Pattern SEPARATORS = Pattern.compile("[^a-z0-9]+");

  private ComponentMetrics() {}

  /// Writes a program's build information, readiness and component values.
  public static void write(
      Exposition out, String program, String version, boolean isReady, List<ComponentStatus> rows) {
    out.gauge("vexor_build_info", "Command, version, commit and Java version")
        .add(
            1,
            "commit",
            BuildInfo.CURRENT.commit(),
            "java",
            Runtime.version().toString(),
            "program",
            program,
            "version",
            version);
    out.gauge("vexor_ready", "1 if /readyz succeeds").add(isReady ? 1 : 0);
    var states = out.gauge("vexor_component_state", "1 for the current state of each component");
    for (ComponentStatus row : rows) {
      states.add(1, "component", row.component(), "state", row.state().label());
      RowDetails details = row.details();
      List<String> labels =
          details.instance().isEmpty()
              ? List.of()
              : List.of(details.kind().label(), details.instance());
      for (Metrics.Sample sample : details.samples()) {
        writeAlias(out, sample, labels);
        if (details.kind() == RowDetails.Kind.SOURCE && !sample.alias().isEmpty()) {
          continue; // exported only as vexor_source_*
        }
        Metric metric = Metric.of(sample);
        // Counters are exported as untyped, because some collectors append _total to the name of
        // a counter, which would rename these released metrics.
        out.family(
                metric.componentMetricName(identifier(row)),
                metric.help(),
                metric.type() == Metrics.Type.COUNTER ? "untyped" : "gauge")
            .add("", metric.inBaseUnit(sample.value()).doubleValue(), labels);
      }
    }
  }

  /// Writes a sample under its second name, if it has one.
  static void writeAlias(Exposition out, Metrics.Sample sample, List<String> rowLabels) {
    if (!sample.alias().isEmpty()) {
      Metric metric = Metric.of(sample);
      metric
          .declare(out, sample.alias().getFirst())
          .add(
              "",
              metric.inBaseUnit(sample.value()),
              Stream.concat(rowLabels.stream(), sample.alias().stream().skip(1)).toList());
    }
  }

  /// The identifier of a component in metric names and log-level settings, such as `serve_repair`.
  /// For a row named `source NAME` it is `source`.
  public static String identifier(ComponentStatus row) {
    return row.details().instance().isEmpty()
        ? toIdentifier(row.component())
        : row.details().kind().label();
  }

  static String toIdentifier(String text) {
    return SEPARATORS.matcher(text.toLowerCase(Locale.ROOT)).replaceAll("_");
  }
}
