package org.vexor.node.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests what `vexor config check` prints about the default gossip port.
final class GossipPortNoteTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ledger = "ledger"                | gossip takes UDP port 9002 (9001 before 0.9.0)
          tvu_bind = "0.0.0.0:9002"        | gossip takes a random UDP port
          votor_bind = "0.0.0.0:9002"      | gossip takes a random UDP port
          gossip_port = 9001               |
          dynamic_port_range = "9020-9060" |
          bind_address = "127.0.0.1"       |
          """)
  void reportsTheGossipPortIfNoKeySetsIt(String key, @Nullable String note) throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("vexor.toml"),
            "[run]\nentrypoint = ['127.0.0.1:1']\nrpc = 'localhost'\n" + key);
    CliRun check = CliRun.of("config", "check", file.toString());
    assertEquals(0, check.exitCode(), check.err());
    assertTrue(check.out().startsWith(note == null ? file + " is valid" : note), check.out());
  }

  @Test
  void reportsTheGossipPortOfANodeThatOnlyTheEnvironmentConfigures() throws Exception {
    Path file = Files.createFile(directory.resolve("vexor.toml"));
    var environment = Map.of("VEXOR_RUN_ENTRYPOINT", "127.0.0.1:1", "VEXOR_RUN_RPC", "localhost");
    CliRun check = CliRun.of(environment, "config", "check", file.toString());
    assertTrue(check.out().startsWith("gossip takes UDP port 9002"), check.out() + check.err());
  }
}
