package org.vexor.node.cli.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.gossip.bootstrap.IpEchoServer;
import org.vexor.node.GeneratedCapture;
import org.vexor.node.VexorProcess;
import org.vexor.node.cli.CliRun;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.VexorNode;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.tvu.IdleMode;
import picocli.CommandLine;

/// Tests the additional shred sources of `vexor run --source`.
final class RunSourcesTest {
  @TempDir private Path tempDirectory;

  @Test
  void receivesFromEverySourceAndReportsWhichWasFirst() throws Exception {
    Path directory =
        Files.createDirectory(
            tempDirectory.resolve("private"),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    String socket = directory.resolve("status.sock").toString();
    GeneratedCapture capture = GeneratedCapture.write(tempDirectory.resolve("generated.bin"), 5);
    try (VexorProcess node =
        VexorProcess.start(
            "run",
            "--shred-version=" + GeneratedCapture.VERSION,
            "--leader=" + capture.leader(),
            "--tvu-bind=127.0.0.1:0",
            "--backend=udp",
            "--source=file:" + capture.file(),
            "--source=private+udp://127.0.0.1:0",
            "--status-socket=" + socket)) {
      // The node prints one line for each of the five blocks that the file source delivers.
      node.await(() -> node.out().size() == 5);
      JsonNode udpSourceRow = statusRow(socket, "source private+udp://127.0.0.1:0");
      // The "why" field of the row reads "at ADDR:PORT".
      String udpSourceAddress = udpSourceRow.path("why").asText().replace("at ", "");
      CliRun replay =
          CliRun.of(
              "shreds",
              "replay",
              capture.file().toString(),
              "--to",
              udpSourceAddress,
              "--rate",
              "5000");
      assertEquals(0, replay.exitCode(), replay.err());
      // The "figures" field of a status row holds the component's metrics.
      node.await(
          () ->
              statusRow(socket, udpSourceRow.path("component").asText())
                      .path("figures")
                      .path("shreds")
                      .asLong()
                  == capture.shreds());
      JsonNode fileSourceMetrics =
          statusRow(socket, "source file:" + capture.file()).path("figures");
      // The file delivered every shred first, ahead of the UDP source.
      assertEquals(capture.shreds(), fileSourceMetrics.path("first").asLong());
      assertEquals(0, node.terminate());
      String summary = node.awaitErr(line -> line.startsWith("source file:"));
      // The counts are compared without thousands separators.
      assertEquals(
          "source file:%s: %d shreds, first 100.0 %%, delivered 100.0 %%, delay p50 0 ms, p99 0 ms"
              .formatted(capture.file(), capture.shreds()),
          summary.replaceAll("(?<=\\d),(?=\\d{3})", ""));
    }
  }

  /// Returns the row of the named component in the output of `vexor status --json`.
  private static JsonNode statusRow(String socket, String name) {
    CliRun run = CliRun.of("status", "--json", "--socket", socket);
    assertEquals(0, run.exitCode(), run.err());
    try {
      for (JsonNode row : new ObjectMapper().readTree(run.out()).path("components")) {
        if (row.path("component").asText().equals(name)) {
          return row;
        }
      }
    } catch (com.fasterxml.jackson.core.JsonProcessingException e) {
      throw new AssertionError(run.out(), e);
    }
    throw new AssertionError("no row " + name + " in " + run.out());
  }

  /// The URL prefix `private+` marks a source whose shreds must not be passed on to other nodes,
  /// which serving repair would do.
  @Test
  void aPrivateSourceCannotBeCombinedWithServingRepair(@TempDir Path ledger) throws Exception {
    try (var entrypoint = IpEchoServer.start(Endpoint.loopback(0), 7)) {
      NodeConfig.Builder config =
          NodeConfig.builder()
              .entrypoint(entrypoint.localEndpoint().toString())
              .tvuBind("127.0.0.1:0")
              .allowUnverifiedShreds(true)
              .ledger(ledger)
              .warmUp(Optional.empty());
      CommandLine.populateCommand(new SourceOptions(), "--source", "private+udp://127.0.0.1:7733")
          .configure(config, IdleMode.SLEEP, Optional.empty());
      NodeConfig configServingRepair = config.build();
      var error = assertThrows(ConfigException.class, () -> VexorNode.start(configServingRepair));
      assertTrue(String.valueOf(error.getMessage()).endsWith("add --no-serve-repair"));
      assertFalse(config.serveRepair(false).build().servesRepair());
    }
  }

  @Test
  void anInvalidSourceGivesOneErrorLine() {
    String[] invalidUrls = {
      "9004",
      "udp:127.0.0.1:9",
      "udp://127.0.0.1",
      "file:",
      "file:" + tempDirectory + "/none",
      "tcp://a:1"
    };
    for (String url : invalidUrls) {
      CliRun run =
          CliRun.of("run", "--shred-version=1", "--tvu-bind=127.0.0.1:0", "--source=" + url);
      assertEquals(2, run.exitCode(), run.err());
      assertEquals(1, run.errLines().size(), run.err());
      assertTrue(run.err().contains("--source"), run.err());
    }
  }
}
