package org.vexor.serve.metrics;

import java.util.Map;
import java.util.function.Supplier;
import org.vexor.base.Metrics;

/// Supplies the counters of `vexor proxy` or `vexor tunnel` in the Prometheus text format.
/// Thread-safe.
public final class ProxyMetrics implements Supplier<String> {
  private final String command;
  private final Supplier<Map<String, Number>> counters;

  /// Creates an exporter for `counters`.
  ///
  /// @param command `proxy` or `tunnel`
  public ProxyMetrics(String command, Supplier<Map<String, Number>> counters) {
    this.command = command;
    this.counters = counters;
  }

  @Override
  public String get() {
    var out = new Exposition();
    Map<String, Number> metrics = counters.get();
    metrics.forEach(
        (field, value) -> {
          Metric metric = Metric.of(metrics, field);
          String name = metric.commandMetricName(command);
          (metric.type() == Metrics.Type.COUNTER
                  ? out.counter(name, metric.help())
                  : out.gauge(name, metric.help()))
              .sample(name, value.longValue(), Map.of());
        });
    return out.text();
  }
}
