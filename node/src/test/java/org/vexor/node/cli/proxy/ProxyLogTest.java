package org.vexor.node.cli.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.VexorProcess;

/// Tests the `--log` option of `vexor proxy` and `vexor tunnel`. The commands run as separate
/// processes, because only the `main` method sets up logging.
final class ProxyLogTest {
  @TempDir private Path directory;

  @Test
  void theProxyLogsItsStatusLines() throws Exception {
    assertEquals(List.of(), run("proxy", "--self-signed=" + directory));
    assertTrue(readLog().contains(" info    proxy on 127.0.0.1:"), readLog());
    assertTrue(readLog().contains("tunnels_udp"), readLog());
  }

  @Test
  void aQuietTunnelLogsOnlyWarnings() throws Exception {
    assertEquals(List.of(), tunnelToAClosedPort("--quiet"));
    assertTrue(readLog().contains(" warning proxy unreachable"), readLog());
    assertFalse(readLog().contains(" info "), readLog());
  }

  @Test
  void jsonEventsStayOnStandardOutput() throws Exception {
    List<String> out = tunnelToAClosedPort("--json");
    assertTrue(out.getLast().startsWith("{\"event\":\"summary\""), out::toString);
    assertTrue(readLog().contains(" info    127.0.0.1:"), readLog());
  }

  /// Runs `vexor tunnel socks` with a proxy port that is bound but not listening, and returns the
  /// lines of its standard output.
  private List<String> tunnelToAClosedPort(String option) throws Exception {
    try (var reserved = new Socket()) {
      reserved.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      return run(
          "tunnel",
          "socks",
          "--http-versions=1.1",
          "--proxy=127.0.0.1:" + reserved.getLocalPort(),
          option);
    }
  }

  /// Runs a command for three seconds with `--log`, and returns the lines of its standard output.
  private List<String> run(String... command) throws Exception {
    var arguments = new ArrayList<>(List.of(command));
    arguments.addAll(
        List.of(
            "--listen=127.0.0.1:0",
            "--seconds=3",
            "--status-socket=none",
            "--log=" + directory.resolve("log")));
    try (var process = VexorProcess.start(arguments.toArray(String[]::new))) {
      assertEquals(0, process.awaitExit(), process.err()::toString);
      return process.out();
    }
  }

  private String readLog() throws IOException {
    return Files.readString(directory.resolve("log"));
  }
}
