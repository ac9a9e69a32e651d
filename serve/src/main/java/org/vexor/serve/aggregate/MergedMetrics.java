package org.vexor.serve.aggregate;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Merges the metrics of many nodes, each in the Prometheus text format. Each metric keeps one set
/// of `HELP` and `TYPE` lines, each sample gets a `node` label, and invalid lines are dropped. Not
/// thread-safe.
final class MergedMetrics {
  private static final String NAME = "[a-zA-Z_:][a-zA-Z0-9_:]*";
  private static final Pattern METADATA = Pattern.compile("# (HELP|TYPE) (" + NAME + ") .*");
  private static final String LABEL =
      "[a-zA-Z_][a-zA-Z0-9_]*=\"[^\"\\\\]*+(?:\\\\[\\\\\"n][^\"\\\\]*+)*+\"";
  private static final Pattern SAMPLE =
      Pattern.compile(
          "(%s)(?:\\{((?:%s,?)*+)\\})? ([-+]?(?:[0-9]+(?:[.][0-9]*)?(?:[eE][-+]?[0-9]+)?|Inf|NaN))"
              .formatted(NAME, LABEL));

  /// Matches what may follow the metric name in a sample name: nothing, or a histogram suffix.
  private static final Pattern HISTOGRAM_SUFFIX = Pattern.compile("(?:_bucket|_sum|_count)?");

  private static final Pattern NODE_LABEL = Pattern.compile("(^|,)node=");
  private static final int MAX_LINE_LENGTH = 2_000;

  private final Map<String, Metric> metrics = new LinkedHashMap<>();

  /// The `HELP` and `TYPE` lines of one metric, and its sample lines from all nodes.
  private record Metric(StringBuilder metadata, StringBuilder samples) {}

  /// Adds the metrics in `text`, labelled with the name `node`. An existing `node` label is renamed
  /// to `exported_node`.
  MergedMetrics add(String node, String text) {
    String label = "node=\"" + node.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
    String currentMetric = "";
    boolean isNewMetric = false;
    for (String line : text.lines().filter(each -> each.length() <= MAX_LINE_LENGTH).toList()) {
      Matcher metadata = METADATA.matcher(line);
      if (metadata.matches()) {
        isNewMetric =
            metadata.group(2).equals(currentMetric)
                ? isNewMetric
                : !metrics.containsKey(metadata.group(2));
        currentMetric = metadata.group(2);
        if (isNewMetric) {
          metric(currentMetric).metadata().append(line).append('\n');
        }
        continue;
      }
      Matcher sample = SAMPLE.matcher(line);
      if (sample.matches()
          && !currentMetric.isEmpty()
          && isSampleOf(currentMetric, sample.group(1))) {
        String labels =
            sample.group(2) == null || sample.group(2).isEmpty()
                ? ""
                : "," + NODE_LABEL.matcher(sample.group(2)).replaceAll("$1exported_node=");
        metric(currentMetric)
            .samples()
            .append(sample.group(1))
            .append('{')
            .append(label)
            .append(labels)
            .append("} ")
            .append(sample.group(3))
            .append('\n');
      }
    }
    return this;
  }

  private static boolean isSampleOf(String metric, String sample) {
    return sample.startsWith(metric)
        && HISTOGRAM_SUFFIX.matcher(sample.substring(metric.length())).matches();
  }

  private Metric metric(String name) {
    return metrics.computeIfAbsent(name, _ -> new Metric(new StringBuilder(), new StringBuilder()));
  }

  /// Returns the merged metrics in the Prometheus text format.
  String text() {
    var text = new StringBuilder();
    metrics.values().forEach(metric -> text.append(metric.metadata()).append(metric.samples()));
    return text.toString();
  }
}
