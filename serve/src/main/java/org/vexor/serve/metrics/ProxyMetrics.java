package org.vexor.serve.metrics;

import java.util.function.Supplier;
import org.vexor.base.Metrics;

/// The counters of `vexor proxy` or `vexor tunnel`.
///
/// @param command `proxy` or `tunnel`
public record ProxyMetrics(String command, Supplier<Metrics> counters) implements MetricsSource {
  @Override
  public void write(Exposition out) {
    for (Metrics.Sample sample : counters.get().samples()) {
      Metric metric = Metric.of(sample);
      metric.declare(out, metric.commandMetricName(command)).add(sample.value().longValue());
    }
  }
}
