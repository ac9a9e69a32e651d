package org.vexor.node.cli.tunnel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.vexor.node.cli.tunnel.NetworkLab.PORT;
import static org.vexor.node.cli.tunnel.NetworkLab.SERVER;
import static org.vexor.node.cli.tunnel.NetworkLab.SERVER_V6;
import static org.vexor.node.cli.tunnel.NetworkLab.await;
import static org.vexor.node.cli.tunnel.NetworkLab.runOn;
import static org.vexor.node.cli.tunnel.NetworkLab.sh;
import static org.vexor.node.cli.tunnel.NetworkLab.sourceAddressSeen;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.node.VexorProcess;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts.Host;

/// Verifies that outbound connections from before a full tunnel do not bypass it.
@RequiresRoot
final class OpenConnectionsTest {
  private static final String PROXY = "198.51.100.2";
  private static final String LAPTOP = "192.0.2.2";

  @TempDir private Path directory;
  private NetworkLab lab;

  @BeforeEach
  void open() throws IOException {
    lab = new NetworkLab(directory);
  }

  @AfterEach
  void close() throws IOException {
    if (lab != null) {
      lab.close();
    }
  }

  /// Without tracking, conntrack takes the sender of the next packet for a connection's client.
  @ParameterizedTest
  @CsvSource({"ip, true", "ip, false", "transparent, true", "transparent, false"})
  void onlyInboundConnectionsStayDirect(String mode, boolean isTracked) throws Exception {
    var _ = lab.startProxy(PROXY, 99);
    var outbound = new ArrayList<Socket>();
    if (isTracked) {
      outbound.add(lab.connect(lab.container, SERVER, PORT));
    } else {
      sh(lab.laptop, "nft flush ruleset");
    }
    outbound.add(lab.connect(lab.laptop, SERVER, PORT));
    outbound.add(lab.connect(lab.laptop, SERVER_V6, PORT));
    // From a reserved port, as an NFS client connects.
    Socket mount = runOn(lab.laptop, () -> new Socket(SERVER, PORT, null, 800)).join();
    outbound.add(mount);
    try (mount;
        var sshd = runOn(lab.laptop, () -> new ServerSocket(22)).join();
        var feed = runOn(lab.router, () -> new ServerSocket(80)).join();
        Socket session = lab.connect(lab.router, LAPTOP, 22);
        Socket shell = sshd.accept();
        Socket subscriber = lab.connect(lab.laptop, SERVER, 80);
        Socket publisher = feed.accept();
        var udp = runOn(lab.laptop, () -> new DatagramSocket()).join()) {
      var packet = new DatagramPacket(new byte[64], 64);
      udp.connect(InetAddress.ofLiteral(SERVER), PORT);
      udp.setSoTimeout(2_000);
      udp.send(packet);
      udp.receive(packet);
      var _ = lab.startTunnel(mode);
      await("the tunnel", () -> lab.sourceSeenOverTcp(lab.laptop, SERVER, PORT).equals(PROXY));

      shell.getOutputStream().write(1);
      assertEquals(1, session.getInputStream().read());
      for (Socket each : outbound) {
        assertThrows(SocketException.class, () -> sourceAddressSeen(each), each::toString);
      }
      publisher.getOutputStream().write(1);
      assertThrows(
          SocketException.class,
          () -> {
            subscriber.getInputStream().skipNBytes(1);
            subscriber.getOutputStream().write(1);
            subscriber.getInputStream().skipNBytes(1);
          });
      assertNotEquals(LAPTOP, sourceSeenBy(udp));
    }
  }

  @ParameterizedTest
  @CsvSource({"ip", "transparent"})
  void theDirectionDoesNotDependOnAListener(String mode) throws Exception {
    var _ = lab.startProxy(PROXY, 99);
    var listener = runOn(lab.laptop, () -> new ServerSocket(22)).join();
    var server = new InetSocketAddress(InetAddress.ofLiteral(SERVER), PORT);
    try (Socket session = lab.connect(lab.router, LAPTOP, 22);
        Socket shell = listener.accept();
        var unconnected = runOn(lab.laptop, () -> new DatagramSocket()).join();
        var feed = runOn(lab.router, () -> new DatagramSocket(7000, server.getAddress())).join()) {
      listener.close();
      var request = new DatagramPacket(new byte[1], 1, feed.getLocalSocketAddress());
      var subscriber = new DatagramPacket(new byte[1], 1);
      feed.setSoTimeout(2_000);
      unconnected.setSoTimeout(2_000);
      unconnected.send(request);
      feed.receive(subscriber);
      feed.send(subscriber);
      var _ = lab.startTunnel(mode);
      await("the tunnel", () -> lab.sourceSeenOverTcp(lab.laptop, SERVER, PORT).equals(PROXY));

      shell.getOutputStream().write(1);
      assertEquals(1, session.getInputStream().read());
      feed.send(subscriber);
      unconnected.receive(new DatagramPacket(new byte[1], 1));
      unconnected.receive(new DatagramPacket(new byte[1], 1));
      unconnected.send(request);
      feed.receive(subscriber);
      assertEquals(PROXY, subscriber.getAddress().getHostAddress());
    }
  }

  @ParameterizedTest
  @CsvSource({"ip", "transparent", "transparent --route 203.0.113.0/24"})
  void aResolverThatKeepsItsSocketFollowsTheTunnel(String mode) throws Exception {
    sh(lab.router, "ip addr add 192.0.2.53 dev lan; ip addr add 203.0.113.54 dev lo");
    lab.startServer(lab.router, "192.0.2.53", 53);
    lab.startServer(lab.router, "203.0.113.54", 53);
    Files.writeString(
        directory.resolve("etc/resolv.conf"), "nameserver 192.0.2.53", StandardOpenOption.APPEND);
    var _ = lab.startProxy(PROXY, 99);
    try (var resolver = runOn(lab.laptop, () -> new DatagramSocket()).join()) {
      resolver.connect(InetAddress.ofLiteral("192.0.2.53"), 53);
      resolver.setSoTimeout(1_000);
      assertEquals(LAPTOP, sourceSeenBy(resolver));
      VexorProcess tunnel = lab.startTunnel(mode + " --dns 203.0.113.54");
      await("a tunneled query", () -> sourceSeenBy(resolver).equals(PROXY));
      assertEquals(0, tunnel.terminate());
      await("a direct query", () -> sourceSeenBy(resolver).equals(LAPTOP));
    }
  }

  @ParameterizedTest
  @CsvSource({"ip", "ip --route 203.0.113.0/24", "transparent"})
  void aSocketThatIsAlreadyConnectedToTheTunnelsServerGetsResponses(String mode) throws Exception {
    sh(lab.router, "ip addr add 203.0.113.54 dev lo");
    lab.startServer(lab.router, "203.0.113.54", 53);
    var _ = lab.startProxy(PROXY, 99);
    try (var resolver = runOn(lab.laptop, () -> new DatagramSocket()).join()) {
      resolver.connect(InetAddress.ofLiteral("203.0.113.54"), 53);
      resolver.setSoTimeout(1_000);
      assertEquals(LAPTOP, sourceSeenBy(resolver));
      var _ = lab.startTunnel(mode + " --dns 203.0.113.54");
      await("a tunneled query", () -> sourceSeenBy(resolver).equals(PROXY));
    }
  }

  /// A local socket with the server's address stands for the transparent tunnel's own response.
  @ParameterizedTest
  @CsvSource({
    "ip --route 203.0.113.0/24, false, false",
    "ip --route 203.0.113.0/24, false, true",
    "transparent, false, false",
    "transparent, true, false"
  })
  void aLateResponseDoesNotMakeLaterQueriesDirect(
      String mode, boolean isOwn, boolean precedesTunnel) throws Exception {
    var old = new InetSocketAddress(InetAddress.ofLiteral("198.51.100.53"), 53);
    sh(lab.router, "ip addr add 198.51.100.53 dev lo; ip addr add 203.0.113.54 dev lo");
    lab.startServer(lab.router, "203.0.113.54", 53);
    var _ = lab.startProxy(PROXY, 99);
    try (var resolver = runOn(lab.laptop, () -> new DatagramSocket()).join()) {
      resolver.setSoTimeout(20_000);
      if (precedesTunnel) {
        sendFromPort53(lab.router, "198.51.100.53", LAPTOP, resolver.getLocalPort());
        resolver.receive(new DatagramPacket(new byte[4], 4));
      }
      var _ = lab.startTunnel(mode + " --dns 203.0.113.54");
      await("the tunnel", () -> lab.sourceSeenOverTcp(lab.laptop, SERVER, PORT).equals(PROXY));
      await(
          "the rules", () -> lab.sourceSeenOverTcp(lab.laptop, "198.51.100.53", 53).equals(PROXY));
      if (!precedesTunnel) {
        sendFromPort53(
            isOwn ? lab.laptop : lab.router, "198.51.100.53", LAPTOP, resolver.getLocalPort());
      }
      var query = new DatagramPacket(new byte[64], 64, old);
      query.getData()[2] = 1; // it asks for recursion
      resolver.send(query);
      resolver.receive(query);
      assertEquals(PROXY, new String(query.getData(), StandardCharsets.UTF_8).trim());
    }
  }

  @Test
  void aLateResponseOfTheHostsOwnServerDoesNotCutOffItsClient() throws Exception {
    var _ = lab.startProxy(PROXY, 99);
    var _ = lab.startTunnel("transparent --dns " + NetworkLab.DNS);
    await("the tunnel", () -> lab.sourceSeenOverTcp(lab.laptop, SERVER, PORT).equals(PROXY));
    var remote = InetAddress.ofLiteral(SERVER);
    try (var client = runOn(lab.router, () -> new DatagramSocket(0, remote)).join()) {
      sendFromPort53(lab.laptop, LAPTOP, SERVER, client.getLocalPort());
      lab.startServer(lab.laptop, LAPTOP, 53);
      client.connect(InetAddress.ofLiteral(LAPTOP), 53);
      client.setSoTimeout(20_000);
      assertEquals(SERVER, sourceSeenBy(client));
    }
  }

  /// Option 19 is IP_TRANSPARENT. The send fails if an output rule drops the datagram.
  private static void sendFromPort53(Host host, String source, String target, int port) {
    sh(
        host,
        """
        python3 -c 'import contextlib, socket
        s = socket.socket(2, 2); s.setsockopt(0, 19, 1); s.bind(("%s", 53))
        with contextlib.suppress(PermissionError): s.sendto(b"late", ("%s", %d))'
        """
            .formatted(source, target, port));
  }

  static String sourceSeenBy(DatagramSocket socket) {
    var packet = new DatagramPacket(new byte[64], 64);
    packet.getData()[2] = 1; // as a DNS query, it asks for recursion
    try {
      socket.send(packet);
      socket.receive(packet);
      return new String(packet.getData(), StandardCharsets.UTF_8).trim();
    } catch (IOException e) {
      return e.toString();
    }
  }
}
