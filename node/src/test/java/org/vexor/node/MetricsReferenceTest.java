package org.vexor.node;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.vexor.node.InterfaceProbe.awaitField;
import static org.vexor.node.InterfaceProbe.start;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.serve.metrics.Metric;
import org.vexor.testkit.net.FreePorts;

/// Checks that the tables in docs/metrics.md match [DeclaredMetrics] and the metrics scraped from a
/// node, and that they list every metric scraped from a node, a proxy and a tunnel. See
/// [GeneratedPage] for how to regenerate the tables.
final class MetricsReferenceTest {
  private static final Pattern METRIC_FAMILY =
      Pattern.compile("# HELP (\\w+) (.*)\n# TYPE \\1 (\\w+)");
  private static final List<String> TABLE_HEADER = List.of("Metric", "Type", "Description");
  private static final String NO_STATUS_SOCKET = "--status-socket=none";

  private final GeneratedPage page = new GeneratedPage();
  private final List<List<String>> documented = new ArrayList<>();

  @Test
  void referenceListsEveryMetric(@TempDir Path directory) throws Exception {
    List<List<String>> nodeRows = scrapeNode(directory);
    int httpPort = FreePorts.reserve();
    try (var process =
        start(
            "proxy",
            "--json",
            "--listen=127.0.0.1:0",
            "--self-signed=" + directory,
            "--metrics=" + httpPort,
            NO_STATUS_SOCKET)) {
      String address = awaitField(process, "listen");
      List<List<String>> proxyRows = scrape(httpPort);
      List<List<String>> tunnelRows = scrapeTunnel(address, directory.resolve("ca.pem"));
      // A metric that both the node and the proxy serve is listed under "All commands".
      addScrapedSection("All commands", nodeRows.stream().filter(proxyRows::contains).toList());
      addScrapedSection("Node", nodeRows.stream().filter(row -> !proxyRows.contains(row)).toList());
      Map<String, List<Metric>> declared = DeclaredMetrics.byComponent();
      List<Metric> proxy = requireNonNull(declared.remove("proxy"));
      addSection("Proxy", proxy.stream().map(each -> row(each.commandMetricName("proxy"), each)));
      addSection(
          "Tunnels",
          requireNonNull(declared.remove("tunnel")).stream()
              .map(each -> row(each.commandMetricName("tunnel"), each)));
      addSection(
          "Components",
          declared.entrySet().stream()
              .flatMap(each -> componentRows(each.getKey(), each.getValue())));
      // The metrics of masque_proxy repeat those of the "Proxy" section, and have no table.
      componentRows("masque_proxy", proxy).forEach(documented::add);
      assertEquals(
          List.of(),
          Stream.of(nodeRows, proxyRows, tunnelRows)
              .flatMap(List::stream)
              .filter(row -> documented.stream().noneMatch(each -> matches(each, row)))
              .toList(),
          "metrics without a declaration");
    }
    page.verify("metrics.md", getClass());
  }

  /// Runs a node with many optional features against a local cluster, and returns the rows of its
  /// metrics once it has printed two events about finalized blocks (lines with `total_stake`).
  private static List<List<String>> scrapeNode(Path directory) throws IOException {
    int httpPort = FreePorts.reserve();
    try (var localnet =
            start(
                "localnet",
                "--json",
                "--nodes=2",
                "--tps=0",
                "--slot-ms=500",
                "--rpc-port=" + FreePorts.reserve());
        var node =
            start(
                "run",
                "--entrypoint=" + awaitField(localnet, "gossip_entrypoint"),
                "--rpc=" + awaitField(localnet, "http"),
                "--tvu-bind=127.0.0.1:0",
                "--backend=udp",
                "--rpc-bind=127.0.0.1:0",
                "--source=udp://127.0.0.1:" + FreePorts.reserve(),
                "--events=-",
                "--ledger=" + directory.resolve("ledger"),
                "--retransmit",
                "--grpc=" + FreePorts.reserve(),
                "--forward=127.0.0.1:" + FreePorts.reserve(),
                "--metrics=" + httpPort,
                NO_STATUS_SOCKET)) {
      node.awaitErr(line -> line.contains("/metrics"));
      node.await(
          () -> node.out().stream().filter(line -> line.contains("\"total_stake\"")).count() > 1);
      return scrape(httpPort);
    }
  }

  private static List<List<String>> scrapeTunnel(String proxy, Path ca) throws Exception {
    int httpPort = FreePorts.reserve();
    try (var tunnel =
        start(
            "tunnel",
            "udp",
            "--proxy=" + proxy,
            "--ca=" + ca,
            "--http-versions=3",
            "--target=" + proxy,
            "--listen=127.0.0.1:0",
            "--metrics=" + httpPort,
            NO_STATUS_SOCKET)) {
      tunnel.awaitErr(line -> line.contains("/metrics"));
      return scrape(httpPort);
    }
  }

  /// Adds a table of scraped metrics. The `vexor_component_*` metrics other than
  /// `vexor_component_state` are omitted, because they have their own section.
  private void addScrapedSection(String title, List<List<String>> rows) {
    addSection(
        title,
        rows.stream().filter(row -> !row.getFirst().matches("`vexor_component_(?!state`).*")));
  }

  private void addSection(String title, Stream<List<String>> rows) {
    List<List<String>> table = rows.toList();
    documented.addAll(table);
    page.paragraph("## " + title);
    page.table(TABLE_HEADER, table);
  }

  /// Whether a scraped row has the name, type and description of a documented one.
  private static boolean matches(List<String> documented, List<String> scraped) {
    // The counters of components are exported as untyped.
    return String.join("|", scraped)
        .replace("|untyped|", "|counter|")
        .matches(
            Stream.of(String.join("|", documented).split("[A-Z]{4,}", -1))
                .map(Pattern::quote)
                .collect(Collectors.joining("[A-Za-z0-9_]+")));
  }

  private static Stream<List<String>> componentRows(String component, List<Metric> metrics) {
    return metrics.stream().map(each -> row(each.componentMetricName(component), each));
  }

  private static List<String> row(String name, Metric metric) {
    return List.of("`" + name + "`", metric.type().name().toLowerCase(Locale.ROOT), metric.help());
  }

  /// Returns a table row (name, type, description) for each metric that is served on `port`.
  private static List<List<String>> scrape(int port) throws IOException {
    try (InputStream in =
        URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
      return METRIC_FAMILY
          .matcher(new String(in.readAllBytes(), StandardCharsets.UTF_8))
          .results()
          .map(each -> List.of("`" + each.group(1) + "`", each.group(3), each.group(2)))
          .sorted(Comparator.comparing(List::getFirst))
          .toList();
    }
  }
}
