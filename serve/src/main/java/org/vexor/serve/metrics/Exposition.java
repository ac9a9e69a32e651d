package org.vexor.serve.metrics;

import java.util.LinkedHashMap;
import java.util.Map;
import org.vexor.tpu.history.LatencyCounts;

/// Builds a response in the Prometheus text exposition format 0.0.4. To write a metric, first begin
/// it, which writes its `HELP` and `TYPE` lines, and then write its samples. Not thread-safe.
final class Exposition {
  private static final double NS_PER_SECOND = 1e9;

  private final StringBuilder text = new StringBuilder();

  /// Begins a counter. Its name should end in `_total`.
  Exposition counter(String name, String help) {
    return begin(name, help, "counter");
  }

  /// Begins a gauge.
  Exposition gauge(String name, String help) {
    return begin(name, help, "gauge");
  }

  /// Writes a complete gauge that has one sample and no labels.
  void gauge(String name, String help, long value) {
    gauge(name, help).sample(name, value, Map.of());
  }

  /// Begins an untyped metric.
  Exposition untyped(String name, String help) {
    return begin(name, help, "untyped");
  }

  /// Begins a histogram of durations; see [#buckets].
  Exposition histogram(String name, String help) {
    return begin(name, help, "histogram");
  }

  private Exposition begin(String name, String help, String type) {
    text.append("# HELP ").append(name).append(' ').append(help).append('\n');
    text.append("# TYPE ").append(name).append(' ').append(type).append('\n');
    return this;
  }

  /// Writes an integer sample.
  Exposition sample(String name, long value, Map<String, String> labels) {
    return sample(name, Long.toString(value), labels);
  }

  /// Writes a floating-point sample.
  Exposition sample(String name, double value, Map<String, String> labels) {
    return sample(name, Double.toString(value), labels);
  }

  /// Writes the buckets, the sum and the count of a histogram, with times in seconds.
  Exposition buckets(String name, LatencyCounts latencies, Map<String, String> labels) {
    for (int i = 0; i < LatencyCounts.BOUNDS_NS.size(); i++) {
      double bound = LatencyCounts.BOUNDS_NS.get(i) / NS_PER_SECOND;
      bucket(name, Double.toString(bound), latencies.upTo().get(i), labels);
    }
    bucket(name, "+Inf", latencies.count(), labels);
    sample(name + "_sum", latencies.sumNs() / NS_PER_SECOND, labels);
    return sample(name + "_count", latencies.count(), labels);
  }

  private void bucket(String name, String bound, long count, Map<String, String> labels) {
    var bucketLabels = new LinkedHashMap<>(labels);
    bucketLabels.put("le", bound);
    sample(name + "_bucket", count, bucketLabels);
  }

  private Exposition sample(String name, String value, Map<String, String> labels) {
    text.append(name);
    if (!labels.isEmpty()) {
      String separator = "{";
      for (Map.Entry<String, String> label : labels.entrySet()) {
        text.append(separator).append(label.getKey()).append("=\"");
        escape(label.getValue());
        text.append('"');
        separator = ",";
      }
      text.append('}');
    }
    text.append(' ').append(value).append('\n');
    return this;
  }

  private void escape(String value) {
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      switch (c) {
        case '\\' -> text.append("\\\\");
        case '"' -> text.append("\\\"");
        case '\n' -> text.append("\\n");
        default -> text.append(c);
      }
    }
  }

  String text() {
    return text.toString();
  }
}
