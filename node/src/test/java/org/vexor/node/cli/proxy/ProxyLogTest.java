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
import org.vexor.testkit.Await;

/// Tests the `--log` option of `vexor proxy` and `vexor tunnel`. The commands run as separate
/// processes, because only the `main` method sets up logging.
final class ProxyLogTest {
  @TempDir private Path directory;

  @Test
  void theProxyLogsItsStatusLines() throws Exception {
    try (var proxy = start("proxy", "--self-signed=" + directory, "--seconds=3")) {
      assertEquals(0, proxy.awaitExit(), proxy.err()::toString);
      assertEquals(List.of(), proxy.out());
    }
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

  /// Runs `vexor tunnel socks` until it reports that its proxy, a port that is bound but not
  /// listening, is unreachable. Returns the lines of its standard output.
  private List<String> tunnelToAClosedPort(String option) throws Exception {
    try (var reserved = new Socket()) {
      reserved.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      String proxy = "--proxy=127.0.0.1:" + reserved.getLocalPort();
      try (var tunnel = start("tunnel", "socks", "--http-versions=1.1", proxy, option)) {
        Await.until(() -> Files.exists(directory.resolve("log")));
        Await.until(() -> (tunnel.out() + readLog()).contains("unreachable"));
        assertEquals(0, tunnel.terminate(), tunnel.err()::toString);
        return tunnel.out();
      }
    }
  }

  /// Starts a command with `--log`.
  private VexorProcess start(String... command) throws IOException {
    Path log = directory.resolve("log");
    var arguments = new ArrayList<>(List.of(command));
    arguments.addAll(List.of("--listen=127.0.0.1:0", "--status-socket=none", "--log=" + log));
    return VexorProcess.start(arguments.toArray(String[]::new));
  }

  private String readLog() throws IOException {
    return Files.readString(directory.resolve("log"));
  }
}
