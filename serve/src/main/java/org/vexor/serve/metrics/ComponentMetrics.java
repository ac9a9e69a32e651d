package org.vexor.serve.metrics;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.serve.version.BuildInfo;

/// Exports every status row, so that a new component or figure needs no metrics code.
public final class ComponentMetrics {
  /// Rows named `KIND NAME` share their metrics, and have a label `KIND`.
  private static final List<String> LABELLED = List.of("source", "output");

  private static final List<Unit> UNITS =
      List.of(
          new Unit("_ms", "_seconds", 1e3),
          new Unit("_us", "_seconds", 1e6),
          new Unit("_ns", "_seconds", 1e9),
          new Unit("_bits_per_second", "_bytes_per_second", Byte.SIZE));
  private static final Pattern SEPARATORS = Pattern.compile("[^a-z0-9]+");

  /// Converts to the base units that Prometheus expects.
  private record Unit(String suffix, String base, double divisor) {
    static Unit of(String name) {
      return UNITS.stream()
          .filter(unit -> name.endsWith(unit.suffix))
          .findFirst()
          .orElse(new Unit("", "", 1));
    }

    String rename(String name) {
      return name.substring(0, name.length() - suffix.length()) + base;
    }
  }

  private ComponentMetrics() {}

  /// The build, the readiness and the components of a program, in the Prometheus text format.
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
            row -> new TreeMap<>(Map.of("component", row.component(), "state", row.state().word())))
        .distinct()
        .forEach(labels -> out.sample("vexor_component_state", 1, labels));
    Map<String, Map<Map<String, String>, Double>> families = new TreeMap<>();
    for (ComponentStatus row : rows) {
      String kind = kind(row);
      Map<String, String> labels =
          LABELLED.contains(kind)
              ? Map.of(kind, row.component().substring(kind.length()).strip())
              : Map.of();
      row.figures()
          .forEach(
              (figure, value) -> {
                String name = "vexor_component_" + kind + "_" + identifier(figure);
                Unit unit = Unit.of(name);
                families
                    .computeIfAbsent(unit.rename(name), _ -> new LinkedHashMap<>())
                    .putIfAbsent(labels, value.doubleValue() / unit.divisor());
              });
    }
    families.forEach(
        (name, samples) -> {
          out.untyped(name, "Component value, as in 'vexor status --json'");
          samples.forEach((labels, value) -> out.sample(name, value, labels));
        });
    return out.text();
  }

  /// A component's name in metrics and log levels, such as `serve_repair`.
  public static String kind(ComponentStatus row) {
    return LABELLED.stream()
        .filter(kind -> row.component().startsWith(kind + " "))
        .findFirst()
        .orElseGet(() -> identifier(row.component()));
  }

  private static String identifier(String text) {
    return SEPARATORS.matcher(text.toLowerCase(Locale.ROOT)).replaceAll("_");
  }
}
