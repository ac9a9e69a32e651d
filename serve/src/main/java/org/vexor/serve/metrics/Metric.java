package org.vexor.serve.metrics;

import java.util.Arrays;

/// The declaration of one numeric value in a component's status, which is exported as a metric.
///
/// @param fieldName the value's field name in `vexor status --json`. If the value has a unit, the
///   name ends in that unit. An upper-case last word, such as `REASON`, is a placeholder for any
///   text.
/// @param help the description for the Prometheus `HELP` line
public record Metric(String fieldName, Type type, String help) {

  /// The Prometheus type: a counter only grows, and a gauge can also decrease.
  public enum Type {
    COUNTER,
    GAUGE
  }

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

  static Metric counter(String fieldName, String help) {
    return new Metric(fieldName, Type.COUNTER, help);
  }

  static Metric gauge(String fieldName, String help) {
    return new Metric(fieldName, Type.GAUGE, help);
  }

  /// Whether this declaration applies to a field name, exactly or through its placeholder.
  boolean matches(String name) {
    int end = fieldName.length();
    while (end > 0 && Character.isUpperCase(fieldName.charAt(end - 1))) {
      end--;
    }
    return end == fieldName.length()
        ? name.equals(fieldName)
        : name.regionMatches(0, fieldName, 0, end);
  }

  /// A copy for a concrete field name that [#matches] this declaration.
  Metric withName(String name) {
    return new Metric(name, type, help);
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
        + (type == Type.COUNTER ? fieldName + "_total" : fieldName.replaceFirst("_now$", ""));
  }

  /// Converts a value to its Prometheus base unit, such as milliseconds to seconds.
  double inBaseUnit(Number value) {
    return value.doubleValue() / unit().divisor;
  }

  private Unit unit() {
    return Arrays.stream(Unit.values())
        .filter(unit -> fieldName.endsWith(unit.suffix))
        .findFirst()
        .orElseThrow();
  }
}
