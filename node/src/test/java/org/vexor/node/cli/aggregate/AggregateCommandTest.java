package org.vexor.node.cli.aggregate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.VexorProcess;
import org.vexor.node.cli.CliRun;
import org.vexor.quic.tls.LocalAuthority;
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

  @Test
  @EffectOf({"aggregate --cert", "aggregate --key"})
  void aNodeReportsOverTlsAndSurvivesLogRotation() throws Exception {
    LocalAuthority.create(
            List.of(), List.of(InetAddress.getLoopbackAddress()), Instant.now(), new SecureRandom())
        .save(directory);
    try (var aggregator =
        VexorProcess.start(
            "aggregate",
            "--listen",
            "0",
            "--cert",
            pathOf("cert.pem"),
            "--key",
            pathOf("key.pem"))) {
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
