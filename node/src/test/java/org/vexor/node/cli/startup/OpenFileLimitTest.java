package org.vexor.node.cli.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.cli.CliRun;

final class OpenFileLimitTest {
  @Test
  void warnsOnlyBelowTheSocketsAndTheReserve() {
    assertEquals(Optional.empty(), OpenFileLimit.warning(1_256, 1_000, "--tunnels"));
    assertTrue(
        OpenFileLimit.warning(1_255, 1_000, "--tunnels")
            .orElseThrow()
            .matches(
                "the limit of 1255 .* the 1256 needed for --tunnels; .*ulimit.*LimitNOFILE.*"));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void theProxyAddsItsTunnelsAndConnections(@TempDir Path directory) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("vexor.toml"),
            "[proxy.limits]\ntunnels = 2000000000\nconnections = 1000000000\n");
    // Without a certificate, the proxy exits after the check.
    CliRun run = CliRun.of("proxy", "--listen=127.0.0.1:0", "--config=" + file);
    assertTrue(run.err().contains("is below the 3000000256 needed"), run.err());
  }
}
