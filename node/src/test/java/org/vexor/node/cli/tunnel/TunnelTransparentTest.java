package org.vexor.node.cli.tunnel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.gateway.ip.KillSwitch;
import org.vexor.linux.KernelException;
import org.vexor.linux.netlink.MarkedRoutes;
import org.vexor.masque.proxy.MasqueProxy;
import org.vexor.node.NoNameServers;
import org.vexor.node.VexorProcess;
import org.vexor.node.cli.proxy.LocalProxy;
import org.vexor.testkit.ProxyFiles;
import org.vexor.testkit.net.NetworkNamespace;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;

/// Tests `vexor tunnel transparent`. The clients run in one network namespace (`hosts.right()`),
/// and the proxy and the servers in another (`hosts.left()`). Each server replies with the source
/// address that it sees, which shows whether the proxy was used.
@EnabledOnOs(OS.LINUX)
@RequiresRoot
final class TunnelTransparentTest {
  private static final List<String> SERVER_ADDRESSES = List.of("192.0.2.10", "2001:db8:1::10");
  private static final int PORT = 77;
  private static final int RESPONSE_BYTES = 3_000_000;
  private static final int MAX_ATTEMPTS = 100;

  @TempDir private Path directory;

  private static <T> T runOn(VirtualHosts.Host host, Callable<T> work) throws Exception {
    var task =
        new FutureTask<>(
            () -> {
              try (var _ = NetworkNamespace.enter(host.path())) {
                return work.call();
              }
            });
    Thread.ofPlatform().daemon().start(task);
    return task.get();
  }

  private static DatagramSocket startUdpServer(String address) throws IOException {
    var socket = new DatagramSocket(new InetSocketAddress(address, PORT));
    Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
              var packet = new DatagramPacket(new byte[2_048], 2_048);
              try {
                while (!socket.isClosed()) {
                  socket.receive(packet);
                  byte[] sourceAddress = packet.getAddress().getAddress();
                  socket.send(
                      new DatagramPacket(
                          sourceAddress, sourceAddress.length, packet.getSocketAddress()));
                }
              } catch (IOException _) {
                // The socket was closed.
              }
            });
    return socket;
  }

  /// Starts a TCP server that reads until the client half-closes. It then replies with the client's
  /// address, followed by zeros: [#RESPONSE_BYTES] of them, plus one for each byte received.
  private static ServerSocket startTcpServer(String address) throws IOException {
    var server = new ServerSocket(PORT, 5, InetAddress.getByName(address));
    Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
              while (!server.isClosed()) {
                try (Socket socket = server.accept()) {
                  int received = socket.getInputStream().readAllBytes().length;
                  socket.getOutputStream().write(socket.getInetAddress().getAddress());
                  socket.getOutputStream().write(new byte[RESPONSE_BYTES + received]);
                } catch (IOException _) {
                  // The connection was reset, or the server socket was closed.
                }
              }
            });
    return server;
  }

  private static InetAddress sourceSeenOverUdp(String address) throws IOException {
    try (var socket = new DatagramSocket()) {
      socket.connect(new InetSocketAddress(address, PORT));
      socket.setSoTimeout(300);
      var packet = new DatagramPacket(new byte[16], 16);
      for (int i = 0; i < MAX_ATTEMPTS; i++) {
        try {
          socket.send(new DatagramPacket(new byte[9], 9));
          socket.receive(packet);
          return InetAddress.getByAddress(Arrays.copyOf(packet.getData(), packet.getLength()));
        } catch (SocketTimeoutException _) {
          // The datagram was lost, or the tunnel is not open yet.
        }
      }
    }
    throw new AssertionError("no response from " + address);
  }

  private static InetAddress sourceSeenOverTcp(String address) throws IOException {
    try (var socket = new Socket(address, PORT)) {
      socket.getOutputStream().write(new byte[100_000]);
      socket.shutdownOutput();
      byte[] sourceAddress = socket.getInputStream().readNBytes(address.contains(":") ? 16 : 4);
      assertEquals(RESPONSE_BYTES + 100_000, socket.getInputStream().readAllBytes().length);
      return InetAddress.getByAddress(sourceAddress);
    }
  }

  /// Starts the tunnel on the client host, and waits for the start-up lines that show it is ready.
  /// Skips the test if the kernel cannot intercept traffic, or `nft` cannot be run.
  private VexorProcess startTunnel(VirtualHosts hosts, int proxyPort) throws IOException {
    VexorProcess tunnel =
        VexorProcess.startWithWrapper(
            NoNameServers.on(hosts.right()),
            "tunnel",
            "transparent",
            "--proxy",
            hosts.left().ipv4() + ":" + proxyPort,
            "--ca",
            ProxyFiles.caCertificate(directory).toString(),
            "--auth",
            "tester:secret",
            "--status-socket",
            "none");
    tunnel.await(
        () ->
            ProcessHandle.of(tunnel.pid()).filter(ProcessHandle::isAlive).isEmpty()
                || (hasLogged(tunnel, "proxy ready") && hasLogged(tunnel, " goes through ")));
    tunnel.err().stream()
        .filter(line -> line.contains("this kernel has neither") || line.contains("cannot run nft"))
        .findFirst()
        .ifPresent(Assumptions::abort);
    return tunnel;
  }

  private static boolean hasLogged(VexorProcess process, String text) {
    return process.out().stream().anyMatch(line -> line.contains(text));
  }

  @Test
  void tunnelsIpv4WhereIpv6IsDisabledAndReportsALaterIpv6Address() throws Exception {
    try (VirtualHosts hosts = VirtualHosts.create("transparent")) {
      VirtualHosts.Host serverHost = hosts.left();
      VirtualHosts.Host clientHost = hosts.right();
      String server = SERVER_ADDRESSES.getFirst();
      serverHost.ip("addr", "add", server + "/32", "dev", "lo");
      clientHost.ip("route", "add", "default", "via", serverHost.ipv4());
      clientHost.run("sysctl", "-qw", "net.ipv6.conf.all.disable_ipv6=1");
      KernelException refused =
          runOn(
              clientHost,
              () ->
                  assertThrows(
                      KernelException.class, () -> MarkedRoutes.open(1, -1, 99, true, true)));
      assertTrue(refused.remedy().contains("disable_ipv6"), refused::toString);
      try (MasqueProxy proxy =
              runOn(
                  serverHost,
                  () ->
                      LocalProxy.startWithAuthentication(
                          directory, serverHost.ipv4(), "[\"192.0.2.0/24\"]"));
          var _ = runOn(serverHost, () -> startTcpServer(server));
          VexorProcess tunnel = startTunnel(hosts, proxy.localAddress().getPort())) {
        assertEquals(
            InetAddress.getByName(server), runOn(clientHost, () -> sourceSeenOverTcp(server)));
        assertFalse(hasLogged(tunnel, "IPv6"), tunnel.out()::toString);
        clientHost.run("sysctl", "-qw", "net.ipv6.conf.all.disable_ipv6=0");
        clientHost.ip("addr", "add", clientHost.ipv6() + "/64", "dev", "v0");
        tunnel.await(() -> hasLogged(tunnel, "IPv6 traffic cannot be captured"));
      }
    }
  }

  @Test
  void interceptsTrafficUntilStoppedOrKilled() throws Exception {
    try (VirtualHosts hosts = VirtualHosts.create("transparent")) {
      VirtualHosts.Host serverHost = hosts.left();
      VirtualHosts.Host clientHost = hosts.right();
      serverHost.ip("addr", "add", SERVER_ADDRESSES.get(0) + "/32", "dev", "lo");
      serverHost.ip("addr", "add", SERVER_ADDRESSES.get(1) + "/128", "dev", "lo");
      clientHost.ip("route", "add", "default", "via", serverHost.ipv4());
      clientHost.ip("-6", "route", "add", "default", "via", serverHost.ipv6());
      try (MasqueProxy proxy =
          runOn(
              serverHost,
              () ->
                  LocalProxy.startWithAuthentication(
                      directory, serverHost.ipv4(), "[\"192.0.2.0/24\", \"2001:db8::/32\"]"))) {
        for (String address : SERVER_ADDRESSES) {
          var _ = runOn(serverHost, () -> startUdpServer(address));
          var _ = runOn(serverHost, () -> startTcpServer(address));
        }
        InetAddress clientAddress = InetAddress.getByName(clientHost.ipv4());
        assertEquals(
            clientAddress, runOn(clientHost, () -> sourceSeenOverUdp(SERVER_ADDRESSES.getFirst())));
        int port = proxy.localAddress().getPort();

        try (VexorProcess tunnel = startTunnel(hosts, port)) {
          for (String address : SERVER_ADDRESSES) {
            // The source is the server's own address, because the proxy runs on its host.
            InetAddress server = InetAddress.getByName(address);
            assertEquals(server, runOn(clientHost, () -> sourceSeenOverTcp(address)));
            assertEquals(server, runOn(clientHost, () -> sourceSeenOverUdp(address)));
          }
          assertTrue(ProcessHandle.of(tunnel.pid()).orElseThrow().destroyForcibly());
          int _ = tunnel.awaitExit();
        }
        clientHost.run("sh", "-c", KillSwitch.CLEANUP_COMMAND);
        assertEquals(
            clientAddress, runOn(clientHost, () -> sourceSeenOverUdp(SERVER_ADDRESSES.getFirst())));

        try (VexorProcess tunnel = startTunnel(hosts, port)) {
          assertFalse(
              clientAddress.equals(
                  runOn(clientHost, () -> sourceSeenOverTcp(SERVER_ADDRESSES.getFirst()))));
          assertEquals(0, tunnel.terminate(), () -> tunnel.err().toString());
        }
        assertEquals("", clientHost.run("nft", "list", "ruleset"));
        assertFalse(clientHost.ip("rule").contains("fwmark"));
        assertEquals(
            clientAddress, runOn(clientHost, () -> sourceSeenOverTcp(SERVER_ADDRESSES.getFirst())));
      }
    }
  }
}
