package org.vexor.serve.metrics;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Stream;
import org.vexor.tpu.history.LatencyCounts;

/// Builds a response in the Prometheus text exposition format 0.0.4. Not thread-safe.
public final class Exposition {
  private static final double NS_PER_SECOND = 1e9;

  private final Map<String, Family> families = new LinkedHashMap<>();

  /// A metric and its samples. Labels are passed as alternating names and values. Of two samples
  /// with the same labels, the first counts.
  static final class Family {
    private final String name;
    private final String header;
    private final Map<String, Number> samples = new LinkedHashMap<>();

    private Family(String name, String help, String type) {
      this.name = name;
      header = "# HELP " + name + " " + help + "\n# TYPE " + name + " " + type + "\n";
    }

    void add(Number value, String... labels) {
      add("", value, List.of(labels));
    }

    /// Adds the buckets, the sum and the count of a histogram, with times in seconds.
    void addBuckets(LatencyCounts latencies, String label, String value) {
      addBuckets(
          LatencyCounts.BOUNDS_NS,
          latencies.upTo(),
          latencies.count(),
          latencies.sumNs(),
          label,
          value);
    }

    void addBuckets(
        List<Long> boundsNs, List<Long> upTo, long count, double sumNs, String... labels) {
      for (int i = 0; i < boundsNs.size(); i++) {
        String bound = Double.toString(boundsNs.get(i) / NS_PER_SECOND);
        add("_bucket", upTo.get(i), withBound(labels, bound));
      }
      add("_bucket", count, withBound(labels, "+Inf"));
      add("_sum", sumNs / NS_PER_SECOND, List.of(labels));
      add("_count", count, List.of(labels));
    }

    private static List<String> withBound(String[] labels, String bound) {
      return Stream.concat(Stream.of(labels), Stream.of("le", bound)).toList();
    }

    void add(String suffix, Number value, List<String> labels) {
      var text = new StringJoiner(",", "{", "}").setEmptyValue("");
      for (int i = 0; i < labels.size(); i += 2) {
        String escaped =
            labels.get(i + 1).replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
        text.add(labels.get(i) + "=\"" + escaped + "\"");
      }
      samples.putIfAbsent(name + suffix + text, value);
    }
  }

  private Exposition() {}

  /// Returns the current metrics of `sources` as text.
  public static String of(MetricsSource... sources) {
    var out = new Exposition();
    for (MetricsSource source : sources) {
      source.write(out);
    }
    var text = new StringBuilder();
    for (Family family : out.families.values()) {
      text.append(family.header);
      family.samples.forEach((key, value) -> text.append(key + " " + value + "\n"));
    }
    return text.toString();
  }

  /// Declares a counter. Its name should end in `_total`.
  Family counter(String name, String help) {
    return family(name, help, "counter");
  }

  Family gauge(String name, String help) {
    return family(name, help, "gauge");
  }

  Family family(String name, String help, String type) {
    return families.computeIfAbsent(name, _ -> new Family(name, help, type));
  }
}
