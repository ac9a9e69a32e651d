package org.vexor.node.cli.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.gateway.proxy.ProxyStatistics;
import org.vexor.masque.proxy.MasqueProxy;
import org.vexor.node.VexorProcess;
import org.vexor.quic.CloseReason;
import org.vexor.testkit.Await;
import org.vexor.testkit.ProxyFiles;

/// Tests that the proxy quickly closes the tunnel and connection of a client that was killed.
@EnabledOnOs(OS.LINUX)
final class KilledClientTest {
  private static final int MAX_ATTEMPTS = 100;

  @TempDir private Path directory;

  /// Waits for the client's start-up line "ADDR:PORT leads to TARGET", and returns the local port.
  private static int awaitListenPort(VexorProcess client) {
    client.await(() -> client.out().stream().anyMatch(line -> line.contains(" leads to ")));
    String line =
        client.out().stream().filter(each -> each.contains(" leads to ")).findFirst().orElseThrow();
    String listenAddress = line.substring(0, line.indexOf(' '));
    return Integer.parseInt(listenAddress.substring(listenAddress.lastIndexOf(':') + 1));
  }

  /// Sends a datagram to the tunnel's local `port` and echoes it from `target`. Retries until the
  /// echo returns, which shows that the tunnel is open.
  private static void awaitEcho(int port, DatagramSocket target) throws IOException {
    target.setSoTimeout(200);
    try (var socket = new DatagramSocket()) {
      socket.setSoTimeout(200);
      socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      var packet = new DatagramPacket(new byte[32], 32);
      for (int i = 0; i < MAX_ATTEMPTS; i++) {
        try {
          socket.send(new DatagramPacket(new byte[32], 32));
          target.receive(packet);
          target.send(packet);
          socket.receive(packet);
          return;
        } catch (SocketTimeoutException _) {
          // The tunnel is not open yet.
        }
      }
    }
    throw new AssertionError("no echo through the tunnel");
  }

  @Test
  void closesTheTunnelAndConnectionOfAKilledClientQuickly() throws Exception {
    // With this liveness timeout, only an ICMP Port Unreachable message ends the connection in
    // time.
    try (MasqueProxy proxy = LocalProxy.start(directory, /* port= */ 0, "silence_seconds = 600");
        var target = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        VexorProcess client =
            VexorProcess.start(
                "tunnel",
                "udp",
                "--proxy",
                "127.0.0.1:" + proxy.localAddress().getPort(),
                "--ca",
                ProxyFiles.caCertificate(directory).toString(),
                "--http-versions",
                "3",
                "--target",
                "127.0.0.1:" + target.getLocalPort(),
                "--listen",
                "127.0.0.1:0",
                "--status-socket",
                "none")) {
      awaitEcho(awaitListenPort(client), target);
      // The proxy's admission control counts the open tunnels, and briefly a readiness probe.
      Await.until(() -> proxy.admission().quotas().tunnels() == 1);
      // The dashboard's totals count open tunnels, and the datagrams in both directions.
      Await.until(() -> ProxyStatistics.totals(proxy).tunnels() == 1);
      Await.until(
          () ->
              ProxyStatistics.totals(proxy).bytesIn() > 0
                  && ProxyStatistics.totals(proxy).bytesOut() > 0);
      // After SIGKILL the client sends no CONNECTION_CLOSE.
      assertTrue(ProcessHandle.of(client.pid()).orElseThrow().destroyForcibly());
      Await.until(() -> proxy.admission().quotas().tunnels() == 0);
      Await.until(
          () -> proxy.quic().orElseThrow().counters().ended(CloseReason.Kind.PEER_GONE) == 1);
      Await.until("the removal of the connection", () -> proxy.connections() == 0);
      Await.until(() -> ProxyStatistics.totals(proxy).tunnels() == 0);
      assertEquals(1L, ProxyStatistics.of(proxy).values().get("clients_http3_lost"));
    }
  }
}
