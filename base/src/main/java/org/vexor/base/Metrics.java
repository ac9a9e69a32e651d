package org.vexor.base;

import java.util.AbstractMap;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// A snapshot of one component's metrics. Each call of [#counter] or [#gauge] is the only
/// declaration of its metric: the status JSON, `/metrics` and docs/metrics.md derive from it.
///
/// A name ends in its unit, such as `_ms`. docs/metrics.md is generated from the source code, so
/// write the name and the help text in the call itself; a variable in them, as in `"dropped_" +
/// reason`, is documented as a placeholder.
///
/// The `Map` view is read-only and in declaration order. Not thread-safe.
public final class Metrics extends AbstractMap<String, Number> {
  /// The Prometheus type: a counter only grows, and a gauge can also decrease.
  public enum Type {
    COUNTER,
    GAUGE
  }

  /// A metric's type, and its description for the Prometheus `HELP` line.
  public record Declaration(Type type, String help) {}

  private final Map<String, Number> values = new LinkedHashMap<>();
  private final Map<String, Declaration> declarations = new HashMap<>();

  /// Copies `source`, with its declarations if it is a `Metrics`.
  public static Metrics copyOf(Map<String, Number> source) {
    return new Metrics().merge(source);
  }

  public void counter(String name, String help, Number value) {
    add(name, new Declaration(Type.COUNTER, help), value);
  }

  /// Adds a counter that is omitted until its first event.
  public void counterIfPositive(String name, String help, long value) {
    if (value > 0) {
      counter(name, help, value);
    }
  }

  public void gauge(String name, String help, Number value) {
    add(name, new Declaration(Type.GAUGE, help), value);
  }

  private void add(String name, Declaration declaration, Number value) {
    values.put(name, value);
    declarations.put(name, declaration);
  }

  /// Adds the metrics of `other`, and returns this. Values of the same name are summed as integers.
  public Metrics merge(Map<String, Number> other) {
    other.forEach(
        (name, value) -> {
          Number own = values.get(name);
          values.put(name, own == null ? value : (Number) (own.longValue() + value.longValue()));
        });
    if (other instanceof Metrics metrics) {
      declarations.putAll(metrics.declarations);
    }
    return this;
  }

  /// The declaration of `name`; empty if `metrics` has none, as in the plain map of a user's
  /// service.
  public static Optional<Declaration> declaration(Map<String, Number> metrics, String name) {
    return metrics instanceof Metrics declared
        ? Optional.ofNullable(declared.declarations.get(name))
        : Optional.empty();
  }

  @Override
  public Set<Entry<String, Number>> entrySet() {
    return Collections.unmodifiableMap(values).entrySet();
  }
}
