package org.vexor.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.cli.run.OfficeProxy;
import org.vexor.packet.Endpoint;
import org.vexor.testkit.EffectOf;

/// The options that the long-running commands share, and those of `aggregate` and `status`.
final class ServiceOptionsTest {
  @TempDir private Path directory;

  private Path write(String name, String content) throws IOException {
    return Files.writeString(directory.resolve(name), content);
  }

  /// A tunnel whose proxy refuses connections, because `reserved` is bound but does not listen.
  private static List<String> unreachableProxy(Socket reserved) throws IOException {
    reserved.bind(Endpoint.loopback(0).toSocketAddress());
    return List.of(
        "--listen=127.0.0.1:0",
        "--http-versions=2",
        "--proxy=127.0.0.1:" + reserved.getLocalPort());
  }

  @Test
  @EffectOf({
    "proxy --seconds",
    "tunnel udp --seconds",
    "tunnel socks --seconds",
    "gossip serve --seconds",
    "tpu serve --seconds",
    "proxy --json"
  })
  void commandsExitAfterTheirDuration() throws Exception {
    try (var reserved = new Socket()) {
      List<String> tunnel = unreachableProxy(reserved);
      List<String> common = List.of("--seconds=1", "--status-socket=none");
      try (var proxy =
              RunningCommand.start(
                  "proxy", "--listen=127.0.0.1:0", "--self-signed=" + directory, "--json", common);
          var udp = RunningCommand.start("tunnel", "udp", "--target=127.0.0.1:9", tunnel, common);
          var socks = RunningCommand.start("tunnel", "socks", tunnel, common);
          var tpu =
              RunningCommand.start(
                  "tpu", "serve", "--listen=127.0.0.1:0", "--backend=udp", "--seconds=1");
          var gossip =
              RunningCommand.start(
                  "gossip", "serve", "--listen=127.0.0.4:0", "--shred-version=1", "--seconds=1")) {
        for (RunningCommand command : List.of(proxy, udp, socks, tpu, gossip)) {
          assertEquals(0, command.awaitExit().exitCode(), command::toString);
        }
        proxy.awaitOut("\\{\"event\":\"summary\"");
      }
    }
  }

  @Test
  @EffectOf({"status --socket", "status --json", "status --check"})
  void statusChecksTheProcessAtTheSocket() throws Exception {
    Path socket = directory.resolve("s");
    try (var reserved = new Socket();
        var tunnel =
            RunningCommand.start(
                "tunnel", "socks", unreachableProxy(reserved), "--status-socket=" + socket)) {
      tunnel.awaitOut("proxy unreachable");
      tunnel.await(() -> RunningCommand.run("status", "--socket=" + socket).exitCode() == 0);

      CliRun run = RunningCommand.run("status", "--socket=" + socket, "--json", "--check");

      assertEquals(1, run.exitCode(), run::toString);
      assertEquals(
          "MASQUE client", new ObjectMapper().readTree(run.out()).findPath("component").asText());
    }
  }

  private static int status(String url, String token) throws IOException {
    return HttpGet.of(
            url, request -> request.setRequestProperty("Authorization", "Bearer " + token))
        .status();
  }

  @Test
  @EffectOf({
    "aggregate --listen", "aggregate --token", "aggregate --read-token", "aggregate --state",
    "proxy --report-to", "proxy --report-as", "proxy --report-token", "proxy --report-proxy",
    "proxy --metrics"
  })
  void aProxyReportsToAnAggregator() throws Exception {
    Path reportToken = write("report.token", "report-secret");
    try (var httpProxy = new OfficeProxy();
        var aggregator =
            RunningCommand.start(
                "aggregate",
                "--listen=0",
                "--token=" + reportToken,
                "--read-token=" + write("read.token", "read-secret"),
                "--state=" + write("nodes", "absent7\n"))) {
      String url = aggregator.awaitOut("--report-to (\\S+)").group(1);
      assertEquals(401, status(url + "/metrics", "report-secret"));
      HttpGet metrics =
          HttpGet.of(
              url + "/metrics",
              request -> request.setRequestProperty("Authorization", "Bearer read-secret"));
      assertTrue(metrics.body().contains("\"absent7\""), metrics::toString);

      try (var proxy =
          RunningCommand.start(
              "proxy",
              "--listen=127.0.0.1:0",
              "--self-signed=" + directory,
              "--status-socket=none",
              "--metrics=127.0.0.2:0",
              "--report-to=" + url,
              "--report-as=edge7",
              "--report-token=" + reportToken,
              "--report-proxy=" + httpProxy.allowAnonymous())) {
        proxy.await(() -> aggregator.toString().contains("node edge7 connected"));
        assertFalse(httpProxy.requestLines().isEmpty());
        String metricsUrl = proxy.awaitOut("(http://127.0.0.2:\\d+/metrics)").group(1);
        assertEquals(200, HttpGet.of(metricsUrl).status());
      }
    }
  }
}
