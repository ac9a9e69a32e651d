package org.vexor.serve.metrics;

import java.util.Map;
import java.util.function.Supplier;

/// Supplies the counters of `vexor proxy` or `vexor tunnel` in the Prometheus text format.
/// Thread-safe.
public final class ProxyMetrics implements Supplier<String> {
  private final String command;
  private final Supplier<Map<String, Number>> counters;

  /// Creates an exporter for `counters`, with the names and types that [MetricCatalog] declares.
  ///
  /// @param command `proxy` or `tunnel`
  public ProxyMetrics(String command, Supplier<Map<String, Number>> counters) {
    this.command = command;
    this.counters = counters;
  }

  @Override
  public String get() {
    var out = new Exposition();
    counters
        .get()
        .forEach(
            (field, value) -> {
              Metric metric = MetricCatalog.find(MetricCatalog.ofCommand(command), field);
              String name = metric.commandMetricName(command);
              (metric.type() == Metric.Type.COUNTER
                      ? out.counter(name, metric.help())
                      : out.gauge(name, metric.help()))
                  .sample(name, value.longValue(), Map.of());
            });
    return out.text();
  }
}
