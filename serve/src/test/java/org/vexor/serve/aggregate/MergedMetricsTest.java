package org.vexor.serve.aggregate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class MergedMetricsTest {
  @Test
  void labelsEachSampleAndDescribesEachMetricOnce() {
    String nodeMetrics = "# HELP a x\n# TYPE a gauge\na 1\na{b=\"c\"} 2\nno metric\n";
    assertEquals(
        """
        # HELP a x
        # TYPE a gauge
        a{node="n"} 1
        a{node="n",b="c"} 2
        a{node="m \\"q\\""} 1
        a{node="m \\"q\\"",b="c"} 2
        """,
        new MergedMetrics().add("n", nodeMetrics).add("m \"q\"", nodeMetrics).text());
  }

  /// Invalid lines must be dropped, because a single one makes Prometheus reject the whole scrape,
  /// with the metrics of all nodes.
  @Test
  void dropsInvalidLines() {
    String malformed =
        """
        early 1
        # HELP a x
        # TYPE a histogram
        a_bucket{le="+Inf"} 1.5e-3
        a_bucket{le=} 2
        a_bucket{le="x"y"} 2
        a{b="\\x"} 2
        a{node="z",c="\\\\ \\" \\n"} NaN
        a 1.2.3
        abc 3
        """
            + "a{b=\""
            + "\\n".repeat(100_000)
            + "\"} 1\n";
    assertEquals(
        """
        # HELP a x
        # TYPE a histogram
        a_bucket{node="n",le="+Inf"} 1.5e-3
        a{node="n",exported_node="z",c="\\\\ \\" \\n"} NaN
        """,
        new MergedMetrics().add("n", malformed).text());
  }
}
