package org.vexor.node.cli.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.cli.CliRun;
import org.vexor.testkit.EffectOf;

/// Tests the effect of the options that publish a node's status and metrics.
final class RunMonitoringOptionsTest {
  @TempDir private Path directory;

  private static void assertServesMetrics(RunningNode node) throws Exception {
    URI url = URI.create(node.awaitLog("metrics +(http://\\S+/metrics)"));
    try (var body = url.toURL().openStream()) {
      assertTrue(new String(body.readAllBytes(), StandardCharsets.UTF_8).contains("\nvexor_tvu_"));
    }
  }

  @Test
  @EffectOf("run --metrics")
  void servesMetrics() throws Exception {
    try (var node = RunningNode.start("--metrics=0")) {
      assertServesMetrics(node);
    }
  }

  @Test
  @EffectOf("* --config")
  void appliesTheConfigurationFile() throws Exception {
    Path file = Files.writeString(directory.resolve("vexor.toml"), "[run]\nmetrics = \"0\"\n");
    try (var node = RunningNode.start("--config=" + file)) {
      assertServesMetrics(node);
    }
  }

  @Test
  void aFormerKeyAppliesAndItsNewNameIsLogged() throws Exception {
    Path file = Files.writeString(directory.resolve("vexor.toml"), "[run]\nhttp = 0\n");
    try (var node = RunningNode.start("--config=" + file)) {
      assertServesMetrics(node);
      assertEquals("run.metrics", node.awaitLog("run.http was renamed; write (\\S+)"));
    }
  }

  @Test
  @EffectOf("run --status-socket")
  void servesItsStatusOnTheSocket() throws Exception {
    Path socket = directory.resolve("status.sock");
    try (var node = RunningNode.start("--status-socket=" + socket)) {
      CliRun status = CliRun.of("status", "--json", "--socket=" + socket);
      assertTrue(status.out().contains(node.tvu().toString()), status::toString);
    }
  }

  @Test
  @EffectOf({"run --report-to", "run --report-as", "run --report-token", "run --report-proxy"})
  void reportsThroughTheProxyWithItsNameAndToken() throws Exception {
    Path token = Files.writeString(directory.resolve("token"), "0123456789abcdef\n");
    try (var aggregator = new HttpListener();
        var proxy = new HttpListener();
        var _ =
            RunningNode.start(
                "--report-to=http://" + aggregator.address(),
                "--report-as=indexer-7",
                "--report-token=" + token,
                "--report-proxy=" + proxy.address())) {
      String tunnel = proxy.nextRequest();
      assertTrue(tunnel.startsWith("CONNECT " + aggregator.address() + " "), tunnel);
      proxy.respondOk();

      String upgrade = proxy.nextRequest();
      assertTrue(upgrade.contains("name=indexer-7&"), upgrade);
      assertTrue(upgrade.contains("Bearer 0123456789abcdef\r\n"), upgrade);
    }
  }
}
