package org.vexor.base;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// A snapshot of one component's metrics. Each call of [#counter] or [#gauge] is the only
/// declaration of its metric: the status JSON, `/metrics` and docs/metrics.md derive from it.
///
/// A name ends in its unit, such as `_ms`. docs/metrics.md is generated from the source code, so
/// write the name and the help text in the call itself; a variable in them, as in `"dropped_" +
/// reason`, is documented as a placeholder. Not thread-safe.
public final class Metrics {
  /// The Prometheus type: a counter only grows, and a gauge can also decrease.
  public enum Type {
    COUNTER,
    GAUGE
  }

  /// A metric and its value.
  ///
  /// @param help the description for the Prometheus `HELP` line
  /// @param alias empty, or a second Prometheus name, followed by the names and values of its
  ///   labels
  public record Sample(String name, Type type, String help, Number value, List<String> alias) {}

  private final Map<String, Sample> samples = new LinkedHashMap<>();

  /// Declares values that have only a name: as a gauge if that ends in `_now`, or else as a
  /// counter.
  public static Metrics of(Map<String, Number> values) {
    var metrics = new Metrics();
    values.forEach(
        (name, value) ->
            metrics.add(
                name,
                name.endsWith("_now") ? Type.GAUGE : Type.COUNTER,
                "See 'vexor status --json'",
                value));
    return metrics;
  }

  /// Adds a counter, with an optional [alias][Sample#alias].
  public void counter(String name, String help, Number value, String... alias) {
    add(name, Type.COUNTER, help, value, alias);
  }

  /// Adds a counter that is omitted until its first event.
  public void counterIfPositive(String name, String help, long value) {
    if (value > 0) {
      counter(name, help, value);
    }
  }

  /// Adds a gauge, with an optional [alias][Sample#alias].
  public void gauge(String name, String help, Number value, String... alias) {
    add(name, Type.GAUGE, help, value, alias);
  }

  private void add(String name, Type type, String help, Number value, String... alias) {
    samples.put(name, new Sample(name, type, help, value, List.of(alias)));
  }

  /// Adds the metrics of `other`. Values of the same name are summed as integers.
  public void addAll(Metrics other) {
    for (Sample sample : other.samples()) {
      samples.merge(
          sample.name,
          sample,
          (a, b) ->
              new Sample(
                  a.name, a.type, a.help, a.value.longValue() + b.value.longValue(), a.alias));
    }
  }

  /// The samples, in the order of their declaration.
  public List<Sample> samples() {
    return List.copyOf(samples.values());
  }

  public Map<String, Number> values() {
    return valuesOf(samples());
  }

  /// The values by name, in the order of `samples`.
  public static Map<String, Number> valuesOf(List<Sample> samples) {
    Map<String, Number> values = new LinkedHashMap<>();
    samples.forEach(sample -> values.put(sample.name, sample.value));
    return Collections.unmodifiableMap(values);
  }
}
