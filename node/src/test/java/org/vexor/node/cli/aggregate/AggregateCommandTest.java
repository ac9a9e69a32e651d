package org.vexor.node.cli.aggregate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.VexorProcess;
import org.vexor.node.cli.CliRun;
import org.vexor.quic.tls.LocalAuthority;
import org.vexor.serve.aggregate.NodeRegistry;
import org.vexor.testkit.EffectOf;

/// Runs a node and an aggregator as separate processes, and tests TLS with a private CA, log
/// rotation and `status --check`.
final class AggregateCommandTest {
  @TempDir private Path directory;

  private String pathOf(String name) {
    return directory.resolve(name).toString();
  }

  private boolean fileContains(String name, String text) {
    try {
      return Files.readString(directory.resolve(name)).contains(text);
    } catch (IOException _) {
      return false; // The file does not exist yet.
    }
  }

  /// The heap is the default of a host with 1 GiB of RAM.
  @Test
  void aSmallHostAcceptsTheMaximumNumberOfNodes() throws Exception {
    String upgrade =
        """
        GET /nodes?name=NAME HTTP/1.1\r
        Host: localhost\r
        Upgrade: websocket\r
        Connection: Upgrade\r
        Sec-WebSocket-Version: 13\r
        Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r
        \r
        """;
    List<Socket> nodes = new ArrayList<>();
    try (var aggregator =
        VexorProcess.startWithEnvironment(
            Map.of("_JAVA_OPTIONS", "-Xmx256m"), "aggregate", "--listen", "0")) {
      aggregator.await(() -> aggregator.out().size() == 3);
      int port = URI.create(aggregator.out().getLast().replaceFirst(".* ", "")).getPort();
      for (int i = 0; i < NodeRegistry.MAX_NODES; i++) {
        var node = new Socket(InetAddress.getLoopbackAddress(), port);
        nodes.add(node);
        node.setSoTimeout(30_000);
        node.getOutputStream()
            .write(upgrade.replace("NAME", "n" + i).getBytes(StandardCharsets.US_ASCII));
        byte[] status = node.getInputStream().readNBytes(12);
        assertEquals("HTTP/1.1 101", new String(status, StandardCharsets.US_ASCII), "node " + i);
      }
    } finally {
      for (Socket node : nodes) {
        node.close();
      }
    }
  }

  @Test
  void warnsBeforeItsCertificateExpires() throws Exception {
    Instant issued = Instant.now().minus(Duration.ofDays(815));
    LocalAuthority.create(List.of("localhost"), List.of(), issued, new SecureRandom())
        .save(directory);
    try (var aggregator =
        VexorProcess.start(
            "aggregate", "--listen=0", "--cert", pathOf("cert.pem"), "--key", pathOf("key.pem"))) {
      aggregator.awaitErr(
          line -> line.contains("certificate expires at") && line.contains("SIGHUP"));
    }
  }

  @Test
  @EffectOf({"aggregate --cert", "aggregate --key"})
  void aNodeReportsOverTlsAndSurvivesLogRotation() throws Exception {
    LocalAuthority.create(
            List.of(), List.of(InetAddress.getLoopbackAddress()), Instant.now(), new SecureRandom())
        .save(directory);
    // Rename the key, so that only --key can locate it.
    Files.move(directory.resolve("key.pem"), directory.resolve("renamed.pem"));
    try (var aggregator =
        VexorProcess.start(
            "aggregate",
            "--listen",
            "0",
            "--cert",
            pathOf("cert.pem"),
            "--key",
            pathOf("renamed.pem"))) {
      // The aggregator prints three lines, and the last one ends with the URL to report to.
      aggregator.await(() -> aggregator.out().size() == 3);
      String url = aggregator.out().getLast().replaceFirst(".* ", "");
      assertTrue(url.startsWith("https://"), url);
      try (var node =
          VexorProcess.startWithEnvironment(
              Map.of("SSL_CERT_FILE", pathOf("ca.pem")),
              "run",
              "--expected-shred-version=1",
              "--tvu-bind=127.0.0.1:0",
              "--backend=udp",
              "--report-as=a",
              "--report-to=" + url,
              "--log=" + pathOf("log"),
              "--log-level=tvu=debug",
              "--events=/dev/full",
              "--status-socket=" + pathOf("socket"))) {
        aggregator.awaitErr("node a connected"::equals);
        node.await(
            () ->
                fileContains("log", "warning output events: cannot write")
                    && fileContains("log", "reported in /dev/full instead of standard output")
                    && fileContains("log", "debug   tvu: "));
        // The check fails because the events cannot be written to /dev/full.
        assertEquals(1, CliRun.of("status", "--check", "--socket", pathOf("socket")).exitCode());
        // Rotate the log: remove the file, and make the node reopen it with SIGUSR1.
        Files.delete(directory.resolve("log"));
        assertEquals(
            0, new ProcessBuilder("sh", "-c", "kill -USR1 " + node.pid()).start().waitFor());
        node.await(() -> Files.exists(directory.resolve("log")));
        assertEquals(0, node.terminate());
        // The new log file receives the final warning about the events that were never written.
        assertTrue(fileContains("log", "lines were not written before exit"));
      }
      aggregator.awaitErr("warning: node a stopped reporting"::equals);
    }
  }
}
