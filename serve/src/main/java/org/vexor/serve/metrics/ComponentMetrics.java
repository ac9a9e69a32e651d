package org.vexor.serve.metrics;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.vexor.base.Metrics;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.serve.version.BuildInfo;

/// Exports the status of a program's components as Prometheus metrics, with the names and types
/// that they declare. A row is the status of one component, as `vexor status` lists it.
public final class ComponentMetrics {
  /// The kinds of component that can have several instances. An instance is named after its kind,
  /// such as `source NAME`. The instances of a kind share their metric names, and a label such as
  /// `source="NAME"` distinguishes them.
  private static final List<String> LABELLED_KINDS = List.of("source", "output", "token");

  private static final Pattern SEPARATORS = Pattern.compile("[^a-z0-9]+");

  /// A metric and its samples, keyed by their labels.
  private record Family(Metric metric, Map<Map<String, String>, Double> samples) {}

  private ComponentMetrics() {}

  /// Formats a program's build information, readiness and component values in the Prometheus text
  /// format.
  public static String text(
      String program, String version, boolean isReady, List<ComponentStatus> rows) {
    var out = new Exposition();
    out.gauge("vexor_build_info", "Command, version, commit and Java version")
        .sample(
            "vexor_build_info",
            1,
            new TreeMap<>(
                Map.of(
                    "program",
                    program,
                    "version",
                    version,
                    "commit",
                    BuildInfo.CURRENT.commit(),
                    "java",
                    Runtime.version().toString())));
    out.gauge("vexor_ready", "1 if /readyz succeeds", isReady ? 1 : 0);
    out.gauge("vexor_component_state", "1 for the current state of each component");
    rows.stream()
        .map(
            row ->
                new TreeMap<>(Map.of("component", row.component(), "state", row.state().label())))
        .distinct()
        .forEach(labels -> out.sample("vexor_component_state", 1, labels));
    Map<String, Family> families = new TreeMap<>();
    for (ComponentStatus row : rows) {
      String kind = kind(row);
      Map<String, String> labels =
          LABELLED_KINDS.contains(kind)
              ? Map.of(kind, row.component().substring(kind.length()).strip())
              : Map.of();
      row.metrics()
          .forEach(
              (field, value) -> {
                Metric metric = Metric.of(row.metrics(), field);
                families
                    .computeIfAbsent(
                        metric.componentMetricName(kind),
                        _ -> new Family(metric, new LinkedHashMap<>()))
                    .samples()
                    .putIfAbsent(labels, metric.inBaseUnit(value));
              });
    }
    families.forEach(
        (name, family) -> {
          // Counters are exported as untyped, because some collectors append _total to the name of
          // a counter, which would rename these released metrics.
          if (family.metric().type() == Metrics.Type.COUNTER) {
            out.untyped(name, family.metric().help());
          } else {
            out.gauge(name, family.metric().help());
          }
          family.samples().forEach((labels, value) -> out.sample(name, value, labels));
        });
    return out.text();
  }

  /// The identifier of a component in metric names and log-level settings, such as `serve_repair`.
  /// For a row named `source NAME` it is `source`.
  public static String kind(ComponentStatus row) {
    return LABELLED_KINDS.stream()
        .filter(kind -> row.component().startsWith(kind + " "))
        .findFirst()
        .orElseGet(() -> toIdentifier(row.component()));
  }

  static String toIdentifier(String text) {
    return SEPARATORS.matcher(text.toLowerCase(Locale.ROOT)).replaceAll("_");
  }
}
