package org.vexor.node.cli.tunnel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.node.cli.tunnel.NetworkLab.await;
import static org.vexor.node.cli.tunnel.NetworkLab.networkState;
import static org.vexor.node.cli.tunnel.NetworkLab.sh;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.gateway.ip.ProxyInterface;
import org.vexor.masque.ip.proxy.IpPool;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.node.VexorProcess;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;
import org.vexor.testkit.net.VirtualHosts.Host;

/// Runs `tpu serve` over AF_XDP, `proxy`, `tunnel ip` and `tunnel transparent` on hosts that
/// already have networking state of other programs, such as routes, rules and neighbour entries.
/// Verifies that this state is the same afterwards.
///
/// The hosts are network namespaces. In the [NetworkLab], `laptop` (192.0.2.2) runs the tunnels,
/// `proxyHost` (in 198.51.100.0/24 and 2001:db8:2::/64) runs the proxy, and `router` connects the
/// two. The lab's test servers reply with the source address that they see. The TPU server and its
/// client use a separate pair of hosts, linked by the veth interface `v0`.
@RequiresRoot
final class HostStateTest {
  /// How long to send traffic: slightly longer than the 30 s after which the AF_XDP backend
  /// refreshes its neighbour entries.
  private static final long TRAFFIC_SECONDS = 33;

  /// Adds state that stands for other programs. Some of it uses the routing table numbers, rule
  /// priorities and interface names that Vexor would otherwise choose.
  private static void addStateOfOtherPrograms(Host host) {
    sh(
        host,
        """
        ip neigh add 192.0.2.99 lladdr 02:00:00:00:00:99 dev eth0 nud permanent
        ip route add blackhole default table 30400; ip rule add pref 30401 fwmark 7 table 30400
        ip rule add pref 30328 fwmark 8 table 30400; ip tuntap add mode tun name vexor0
        nft 'add table inet other; add chain inet other in { type filter hook input priority 0; }'
        """);
  }

  @Test
  void commandsPreserveTheStateOfOtherPrograms(@TempDir Path directory) throws Exception {
    try (var lab = new NetworkLab(directory);
        VirtualHosts hostPair = VirtualHosts.create("vxstate")) {
      Host server = hostPair.right();
      String mac = sh(hostPair.left(), "cat /sys/class/net/v0/address").strip();
      sh(
          server,
          "ip neigh replace %s lladdr %s dev v0 nud permanent"
              .formatted(hostPair.left().ipv4(), mac));
      addStateOfOtherPrograms(lab.laptop);
      addStateOfOtherPrograms(lab.proxyHost);
      VexorProcess tpuServer =
          VexorProcess.startWithWrapper(
              List.of("ip", "netns", "exec", server.namespace()),
              "tpu",
              "serve",
              "--listen=0.0.0.0:8009",
              "--backend=af_xdp");
      try (tpuServer) {
        String neighbours = sh(server, "ip neigh show nud permanent");
        await(
            "a response over AF_XDP",
            () -> NetworkLab.runOn(hostPair.left(), () -> respondsToQuic(server)).join());
        var traffic = NetworkLab.runOn(hostPair.left(), () -> sendQuicPastNeighbourRefresh(server));
        runTunnelsAndProxies(lab);
        assertTrue(traffic.join());
        assertEquals(0, tpuServer.terminate());
        assertEquals(neighbours, sh(server, "ip neigh show nud permanent"));
        assertFalse(sh(server, "ip link").contains("xdp"));
      }
    }
  }

  private static void runTunnelsAndProxies(NetworkLab lab) throws Exception {
    String proxyHostBefore = networkState(lab.proxyHost);
    String laptopBefore = networkState(lab.laptop);
    VexorProcess proxy = lab.startProxy("198.51.100.2", /* poolNumber= */ 99);
    for (String mode : List.of("ip", "transparent")) {
      VexorProcess tunnel = lab.startTunnel(mode);
      await("traffic is tunneled", () -> isTunneled(lab));
      assertTrue(sh(lab.laptop, "ip route show table 30400").startsWith("blackhole default"));
      // Break the tunnel's interfaces or routing rules, and expect Vexor to repair them. The
      // proxy's TUN device is vexor-ip0, and the client's is vexor1 because vexor0 is taken.
      // Transparent mode uses routing table 30328 and a rule with priority 30329.
      if (mode.equals("ip")) {
        assertWildcardUdpServerRepliesDirectly(lab);
        sh(lab.proxyHost, "ip link set vexor-ip0 down");
        sh(lab.laptop, "ip link set vexor1 down");
      } else {
        sh(lab.laptop, "ip rule del pref 30329; ip -6 route flush table 30328");
      }
      await("traffic is tunneled again in mode " + mode, () -> isTunneled(lab));
      assertEquals(0, tunnel.terminate());
      assertEquals(laptopBefore, networkState(lab.laptop), mode);
    }
    assertEquals(0, proxy.terminate());
    assertEquals(proxyHostBefore, networkState(lab.proxyHost));
  }

  private static boolean isTunneled(NetworkLab lab) {
    return lab.sourceSeenOverTcp(lab.laptop, NetworkLab.SERVER, NetworkLab.PORT)
            .startsWith("198.51.100.")
        && lab.sourceSeenOverTcp(lab.laptop, NetworkLab.SERVER_V6, NetworkLab.PORT)
            .startsWith("2001:db8:2:");
  }

  /// Asserts that a UDP server on the tunnel client's host, bound to the wildcard address, replies
  /// outside the tunnel. The querying socket is connected, so it accepts only replies from the
  /// address that it queried.
  private static void assertWildcardUdpServerRepliesDirectly(NetworkLab lab) {
    lab.startServer(lab.laptop, "::", NetworkLab.PORT);
    sh(lab.laptop, "ip addr add 2001:db8:1::2/64 dev eth0 nodad noprefixroute");
    assertEquals(
        NetworkLab.SERVER, sourceSeenOverUdpFromRouter(lab, NetworkLab.SERVER, "192.0.2.2"));
    assertTrue(
        sourceSeenOverUdpFromRouter(lab, NetworkLab.SERVER_V6, "2001:db8:1::2")
            .startsWith("2001:db8:80:"));
    sh(lab.laptop, "ip addr del 2001:db8:1::2/64 dev eth0");
  }

  private static String sourceSeenOverUdpFromRouter(
      NetworkLab lab, String sourceAddress, String serverAddress) {
    return NetworkLab.runOn(
            lab.router,
            () -> {
              try (var socket = new DatagramSocket(0, InetAddress.ofLiteral(sourceAddress))) {
                socket.setSoTimeout(10_000);
                socket.connect(InetAddress.ofLiteral(serverAddress), NetworkLab.PORT);
                var packet = new DatagramPacket(new byte[64], 64);
                socket.send(packet);
                socket.receive(packet);
                return new String(packet.getData(), StandardCharsets.UTF_8).trim();
              }
            })
        .join();
  }

  /// Sends a QUIC packet about once a second, [#TRAFFIC_SECONDS] times, and returns whether the
  /// server still responds afterwards.
  private static boolean sendQuicPastNeighbourRefresh(Host server) throws Exception {
    for (int second = 0; second < TRAFFIC_SECONDS; second++) {
      boolean _ = respondsToQuic(server);
      Thread.sleep(1_000);
    }
    return respondsToQuic(server);
  }

  /// Whether the server responds to a packet with an unknown QUIC version, as it should with
  /// Version Negotiation (RFC 9000 §6.1).
  private static boolean respondsToQuic(Host server) throws IOException {
    byte[] unknownVersionPacket =
        Arrays.copyOf(HexFormat.of().parseHex("c00a0a0a0a08010203040506070800"), 1_200);
    try (var socket = new DatagramSocket()) {
      socket.setSoTimeout(3_000);
      var packet =
          new DatagramPacket(
              unknownVersionPacket,
              unknownVersionPacket.length,
              InetAddress.ofLiteral(server.ipv4()),
              8009);
      socket.send(packet);
      socket.receive(packet);
      return true;
    } catch (SocketTimeoutException _) {
      return false;
    }
  }

  @Test
  void aPoolThatOverlapsTheHostsNetworkIsRefused() {
    try (VirtualHosts hostPair = VirtualHosts.create("vxstate")) {
      // VirtualHosts gives its hosts addresses in this network.
      var pool = new IpPool(List.of(Network.parse("10.77.0.0/25")), /* perClient= */ 1);
      String message =
          NetworkLab.runOn(
                  hostPair.left(),
                  () ->
                      assertThrows(
                              IllegalArgumentException.class,
                              () -> new ProxyInterface(pool, /* nat= */ false))
                          .toString())
              .join();
      assertTrue(
          message.contains("contains this host's address " + hostPair.left().ipv4()), message);
    }
  }
}
