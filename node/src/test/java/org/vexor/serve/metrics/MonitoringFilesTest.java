package org.vexor.serve.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.masque.http.FlowDrop;

/// Checks that the packaged Grafana dashboard and alert rules are valid, and query only metrics
/// that Vexor exports.
final class MonitoringFilesTest {
  private static final Path DIRECTORY = Path.of("..", "packaging", "monitoring");
  private static final Pattern METRIC_NAME = Pattern.compile("\\b(?:vexor|process|jvm)_[a-z_]+");

  private static Set<String> metricNames(Path file) throws IOException {
    return METRIC_NAME
        .matcher(Files.readString(file))
        .results()
        .map(name -> name.group().replaceAll("_bucket$", ""))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @ParameterizedTest
  @ValueSource(strings = {"alerts.yml", "alerts.test.yml", "grafana.json"})
  void everyQueriedMetricIsExported(String file) throws IOException {
    Set<String> unmatchedMetrics = metricNames(DIRECTORY.resolve(file));
    // MetricsReferenceTest checks that the reference lists the exported metrics.
    unmatchedMetrics.removeAll(metricNames(Path.of("..", "docs", "metrics.md")));
    // The reference has one row for all of these.
    for (FlowDrop reason : FlowDrop.values()) {
      unmatchedMetrics.remove(
          "vexor_proxy_dropped_client_" + reason.name().toLowerCase(Locale.ROOT) + "_total");
    }
    assertEquals(Set.of(), unmatchedMetrics);
  }

  @Test
  void theDashboardIsJson() throws IOException {
    assertEquals(
        "Vexor",
        new JsonMapper()
            .readTree(DIRECTORY.resolve("grafana.json").toFile())
            .path("title")
            .asText());
  }

  /// PromQL's `or` ignores metric names, so its left side hides series of its right side. A range
  /// of one minute has no rate at Prometheus's default scrape interval.
  @Test
  void noPanelHidesASeries() throws IOException {
    var panels = new JsonMapper().readTree(DIRECTORY.resolve("grafana.json").toFile());
    for (var target : panels.findParents("expr")) {
      String query = target.path("expr").asText();
      assertFalse(query.matches(".*\\bor\\b.*"), query);
      if (query.contains("[")) {
        assertTrue(query.contains("[$__rate_interval]"), query);
        assertEquals("1m", target.path("interval").asText(), query);
      }
    }
  }

  @Test
  void theAlertRuleTestsPass() throws Exception {
    Optional<Path> promtool =
        Pattern.compile(":")
            .splitAsStream(System.getenv().getOrDefault("PATH", ""))
            .map(directory -> Path.of(directory, "promtool").toAbsolutePath())
            .filter(Files::isExecutable)
            .findFirst();
    Assumptions.assumeTrue(promtool.isPresent(), "promtool is not on the PATH");
    Process promtoolProcess =
        new ProcessBuilder(promtool.orElseThrow().toString(), "test", "rules", "alerts.test.yml")
            .directory(DIRECTORY.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(promtoolProcess.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, promtoolProcess.waitFor(), output);
  }
}
