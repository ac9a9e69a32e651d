package org.vexor.serve.metrics;

import java.util.Arrays;
import org.vexor.base.Metrics;

/// Maps one value of a component's [Metrics] to its Prometheus name and unit.
///
/// @param fieldName the value's field name in `vexor status --json`; it ends in the unit, if any
/// @param help the description for the Prometheus `HELP` line
public record Metric(String fieldName, Metrics.Type type, String help) {

  /// Maps the unit suffix of a field name to the base unit that Prometheus expects.
  private enum Unit {
    MILLISECONDS("_ms", "_seconds", 1e3),
    MICROSECONDS("_us", "_seconds", 1e6),
    NANOSECONDS("_ns", "_seconds", 1e9),
    BIT_RATE("_bits_per_second", "_bytes_per_second", Byte.SIZE),
    BASE("", "", 1);

    private final String suffix;
    private final String baseSuffix;
    private final double divisor;

    Unit(String suffix, String baseSuffix, double divisor) {
      this.suffix = suffix;
      this.baseSuffix = baseSuffix;
      this.divisor = divisor;
    }
  }

  static Metric of(Metrics.Sample sample) {
    return new Metric(ComponentMetrics.toIdentifier(sample.name()), sample.type(), sample.help());
  }

  Exposition.Family declare(Exposition out, String name) {
    return type == Metrics.Type.COUNTER ? out.counter(name, help) : out.gauge(name, help);
  }

  /// Returns the Prometheus name of this value when it is part of the status of `component`. The
  /// name ends in the base unit.
  public String componentMetricName(String component) {
    Unit unit = unit();
    return "vexor_component_"
        + component
        + "_"
        + fieldName.substring(0, fieldName.length() - unit.suffix.length())
        + unit.baseSuffix;
  }

  /// Returns the Prometheus name of this value when it is one of the counters of `command`, which
  /// is `proxy` or `tunnel`. A counter gains the suffix `_total`, and a gauge loses the suffix
  /// `_now`.
  public String commandMetricName(String command) {
    return "vexor_"
        + command
        + "_"
        + (type == Metrics.Type.COUNTER
            ? fieldName + "_total"
            : fieldName.replaceFirst("_now$", ""));
  }

  /// Converts a value to its Prometheus base unit, such as milliseconds to seconds.
  Number inBaseUnit(Number value) {
    return unit() == Unit.BASE ? value : (Number) (value.doubleValue() / unit().divisor);
  }

  private Unit unit() {
    return Arrays.stream(Unit.values())
        .filter(unit -> fieldName.endsWith(unit.suffix))
        .findFirst()
        .orElseThrow();
  }
}
