package org.vexor.node.cli.tunnel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.node.cli.tunnel.NetworkLab.DNS;
import static org.vexor.node.cli.tunnel.NetworkLab.PORT;
import static org.vexor.node.cli.tunnel.NetworkLab.SERVER;
import static org.vexor.node.cli.tunnel.NetworkLab.SERVER_V6;
import static org.vexor.node.cli.tunnel.NetworkLab.await;
import static org.vexor.node.cli.tunnel.NetworkLab.hasAdvertisedRoute;
import static org.vexor.node.cli.tunnel.NetworkLab.kill;
import static org.vexor.node.cli.tunnel.NetworkLab.networkState;
import static org.vexor.node.cli.tunnel.NetworkLab.runOn;
import static org.vexor.node.cli.tunnel.NetworkLab.sh;
import static org.vexor.node.cli.tunnel.NetworkLab.sourceAddressSeen;
import static org.vexor.node.cli.tunnel.NetworkLab.sourceSeenOverUdp;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.gateway.ip.ForwardFirewall;
import org.vexor.gateway.ip.HostForwarding;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.node.VexorProcess;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts.Host;

/// Verifies that tunnels neither break their host's networking nor leak its traffic. The tests run
/// in a [NetworkLab] of four network namespaces:
///
/// - `laptop` (192.0.2.2) runs the tunnel client.
/// - `container` (172.17.0.2) is behind the laptop's NAT, which publishes its port 80 as port 8080.
/// - `router` connects the laptop and the proxy host. It also stands for a LAN printer
///   (192.0.2.50), and runs the test server on `SERVER` and `PORT` (8001).
/// - `proxyHost` (198.51.100.2 and 198.51.100.3) runs the proxy. The number N that is passed to
///   `startProxy` selects the pool of client addresses, 10.N.0.0/24.
///
/// Every server replies with the client's source address. The `sourceSeenOver` methods return that
/// address, or the text of the exception. The number that is passed to `sourceSeenOverUdp` is the
/// datagram size in bytes.
@RequiresRoot
final class HostIntegrityTest {
  /// The prefix of the proxy host's IPv4 addresses, which are the source of tunneled traffic.
  private static final String PROXY_PREFIX = "198.51.100.";

  /// The prefix of the proxy host's IPv6 addresses.
  private static final String PROXY_PREFIX_V6 = "2001:db8:2:";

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

  /// Waits until TCP and UDP from the laptop and its container go through the proxy.
  private void awaitTunneled() {
    for (Host host : List.of(lab.laptop, lab.container)) {
      await(
          "tunneled TCP from " + host,
          () -> lab.sourceSeenOverTcp(host, SERVER, PORT).startsWith(PROXY_PREFIX));
      await(
          "tunneled TCP/IPv6 from " + host,
          () -> lab.sourceSeenOverTcp(host, SERVER_V6, PORT).startsWith(PROXY_PREFIX_V6));
      await(
          "tunneled UDP from " + host,
          () -> sourceSeenOverUdp(host, SERVER, 64).startsWith(PROXY_PREFIX));
      await(
          "tunneled UDP/IPv6 from " + host,
          () -> sourceSeenOverUdp(host, SERVER_V6, 64).startsWith(PROXY_PREFIX_V6));
    }
  }

  /// Asserts that the laptop's inbound connections, LAN and container bridge still work, and that
  /// the laptop and the proxy host keep the default route from IPv6 router advertisements.
  private void assertHostWorks(List<Socket> inboundConnections) throws IOException {
    for (Socket connection : inboundConnections) {
      assertEquals(connection.getLocalAddress().getHostAddress(), sourceAddressSeen(connection));
    }
    assertEquals(
        SERVER,
        lab.sourceSeenOverTcp(lab.router, "192.0.2.2", 22),
        "a new inbound connection must work");
    assertEquals(
        SERVER,
        lab.sourceSeenOverTcp(lab.router, "192.0.2.2", 8080),
        "the container's published port must be reachable");
    assertEquals(
        "192.0.2.2",
        lab.sourceSeenOverTcp(lab.laptop, "192.0.2.50", 631),
        "the LAN must be reached directly");
    assertEquals(
        "192.0.2.2",
        lab.sourceSeenOverTcp(lab.container, "192.0.2.50", 631),
        "the container must reach the LAN directly");
    assertEquals(
        "172.17.0.1",
        lab.sourceSeenOverTcp(lab.laptop, "172.17.0.2", 80),
        "the container must be reachable over the bridge");
    assertTrue(hasAdvertisedRoute(lab.laptop) && hasAdvertisedRoute(lab.proxyHost));
  }

  private String readPacketCapture() {
    try {
      return Files.readString(directory.resolve("capture"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void anIpTunnelLeavesTheHostIntact() throws Exception {
    assertHostIntactThroughLifecycle("ip --dns " + DNS);
  }

  @Test
  void transparentModeLeavesTheHostIntact() throws Exception {
    assertHostIntactThroughLifecycle("transparent");
  }

  /// Kills and restarts a tunnel, lets the laptop roam, and moves the proxy to another address.
  /// Checks the hosts' networking after each step, and finally that a clean exit restores the
  /// initial state.
  ///
  /// @param mode the subcommand of `vexor tunnel`, with its options
  private void assertHostIntactThroughLifecycle(String mode) throws Exception {
    boolean isIpTunnel = mode.startsWith("ip");
    lab.startServer(lab.laptop, "::", 22);
    lab.startServer(lab.container, "172.17.0.2", 80);
    lab.startServer(lab.router, "192.0.2.50", 631);
    List<Socket> inboundConnections =
        List.of(
            lab.connect(lab.router, "192.0.2.2", 22),
            lab.connect(lab.router, sourceSeenOverUdp(lab.laptop, SERVER_V6, 64), 22));
    String initialState = networkState(lab.laptop) + networkState(lab.proxyHost);
    VexorProcess proxy = lab.startProxy("198.51.100.2", 99);
    kill(lab.startTunnel(mode));
    assertNotEquals("192.0.2.2", sourceSeenOverUdp(lab.laptop, SERVER, 64));
    assertHostWorks(inboundConnections);
    VexorProcess tunnel = lab.startTunnel(mode);
    var _ =
        lab.spawn(
            lab.router, "capture", "tcpdump -i lan -nlA --immediate-mode port 8001 or port 53");
    await("tcpdump is listening", () -> readPacketCapture().contains("listening on"));
    for (Host host : List.of(lab.laptop, lab.container)) {
      lab.startLeakProbe(host, SERVER, PORT);
      lab.startLeakProbe(host, SERVER_V6, PORT);
      lab.startLeakProbe(host, DNS, 53);
    }
    awaitTunneled();
    assertHostWorks(inboundConnections);

    // Simulate roaming: the router stops forwarding QUIC (UDP port 443) and packets from the
    // laptop's old address, and the laptop switches to the source address 192.0.2.9.
    Socket tunneledConnection = lab.connect(lab.laptop, SERVER, PORT);
    sh(
        lab.router,
        """
        nft 'add table ip hotel; add chain ip hotel f { type filter hook forward priority 0; }
          add rule ip hotel f udp dport 443 drop; add rule ip hotel f ip saddr 192.0.2.2 drop'
        """);
    sh(
        lab.laptop,
        "ip addr add 192.0.2.9/24 dev eth0; ip route replace default via 192.0.2.1 src 192.0.2.9");
    awaitTunneled();
    assertHostWorks(inboundConnections);
    assertTrue(
        !isIpTunnel || sourceAddressSeen(tunneledConnection).startsWith(PROXY_PREFIX),
        "connections through an IP tunnel must survive roaming");

    kill(proxy);
    assertHostWorks(inboundConnections);
    proxy = lab.startProxy("198.51.100.3", 99);
    awaitTunneled();
    assertHostWorks(inboundConnections);
    // The leak probes send "secret". Neither that text nor other traffic to port 8001 may appear in
    // the capture of the laptop's LAN.
    assertFalse(
        readPacketCapture().contains("secret") || readPacketCapture().contains(".8001:"),
        this::readPacketCapture);
    assertTrue(
        readPacketCapture().contains("proxy.test"),
        "the proxy's name must be resolved outside the tunnel");

    assertEquals(0, tunnel.terminate());
    assertEquals(0, proxy.terminate());
    await("the capture shows direct traffic", () -> readPacketCapture().contains("secret"));
    sh(lab.laptop, "ip route replace default via 192.0.2.1; ip addr del 192.0.2.9/24 dev eth0");
    assertHostWorks(inboundConnections);
    assertEquals(initialState, networkState(lab.laptop) + networkState(lab.proxyHost));
  }

  @Test
  void aSecondTunnelTakesOverUnderStrictReversePathFiltering() throws Exception {
    sh(lab.laptop, "sysctl -qw net.ipv4.conf.all.rp_filter=1 net.ipv4.conf.default.rp_filter=1");
    var _ = lab.startProxy("198.51.100.2", 99);
    VexorProcess first = lab.startTunnel("ip");
    var _ = lab.startTunnel("ip");
    awaitTunneled();
    assertEquals(0, first.terminate());
    assertNotEquals("192.0.2.2", sourceSeenOverUdp(lab.laptop, SERVER, 64));
    awaitTunneled();
    await(
        "fragmented IPv4 datagrams are tunneled",
        () -> sourceSeenOverUdp(lab.laptop, SERVER, 3_000).startsWith(PROXY_PREFIX));
    await(
        "fragmented IPv6 datagrams are tunneled",
        () -> sourceSeenOverUdp(lab.laptop, SERVER_V6, 3_000).startsWith(PROXY_PREFIX_V6));
  }

  /// Puts the container on a private network behind the proxy host, and adds routes to that network
  /// on the router.
  private void addPrivateNetwork() {
    sh(
        lab.proxyHost,
        "ip link add private type veth peer name back netns " + lab.container.namespace());
    sh(
        lab.proxyHost,
        "for a in 10.5.0.1/24 fd05::1/64; do ip addr add $a dev private; done; ip link set private up");
    sh(
        lab.container,
        """
        ip link del eth0; for a in 10.5.0.2/24 fd05::2/64; do ip addr add $a dev back; done
        ip link set back up; ip route add default via 10.5.0.1; ip route add default via fd05::1
        """);
    sh(
        lab.router,
        "ip route add 10.5.0.0/24 via 198.51.100.2; ip route add fd05::/64 via "
            + sourceSeenOverUdp(lab.proxyHost, SERVER_V6, 64));
    lab.startServer(lab.container, "::", 80);
    await(
        "the private network is reachable",
        () -> lab.sourceSeenOverTcp(lab.proxyHost, "fd05::2", 80).startsWith("fd05"));
  }

  /// Whether the router can reach port 80 of `address`, in the private network behind the proxy
  /// host.
  private boolean proxyHostForwardsTo(String address) {
    return !lab.sourceSeenOverTcp(lab.router, address, 80).contains("Exception");
  }

  @Test
  void natForwardsOnlyThePoolUnlessAnotherProgramEnablesForwarding() throws Exception {
    addPrivateNetwork();
    kill(lab.startProxy("198.51.100.2", 99));
    assertFalse(proxyHostForwardsTo("10.5.0.2") || proxyHostForwardsTo("fd05::2"));
    VexorProcess first = lab.startProxy("198.51.100.2", 99);
    VexorProcess second = lab.startProxy("198.51.100.3", 98);
    assertEquals(0, first.terminate());
    assertEquals("1", sh(lab.proxyHost, "sysctl -n net.ipv4.conf.eth0.forwarding").strip());
    sh(lab.proxyHost, "nft flush ruleset");
    await(
        "the proxy restores its forwarding filter",
        () -> networkState(lab.proxyHost).contains("vexor_forwarding"));
    assertFalse(proxyHostForwardsTo("10.5.0.2") || proxyHostForwardsTo("fd05::2"));
    // Enable forwarding globally, as Docker does.
    sh(lab.proxyHost, "sysctl -qw net.ipv4.ip_forward=1");
    await("traffic from outside the pool is forwarded", () -> proxyHostForwardsTo("10.5.0.2"));
    assertEquals(0, second.terminate());
    assertTrue(proxyHostForwardsTo("10.5.0.2"));
    assertEquals("", sh(lab.proxyHost, "nft list ruleset"));
  }

  @Test
  void globalIpv6ForwardingKeepsTheAdvertisedRoute() {
    addPrivateNetwork();
    String initialState = networkState(lab.proxyHost);
    runOn(
            lab.proxyHost,
            () -> {
              new HostForwarding(/* perInterfaceIpv6= */ false)
                  .enable(/* ipv4= */ false, /* ipv6= */ true);
              return true;
            })
        .join();
    assertTrue(hasAdvertisedRoute(lab.proxyHost));
    assertEquals("1", sh(lab.proxyHost, "sysctl -n net.ipv6.conf.all.forwarding").strip());
    assertFalse(proxyHostForwardsTo("fd05::2"));
    runOn(
            lab.proxyHost,
            () -> {
              new HostForwarding(/* perInterfaceIpv6= */ false).restore();
              return true;
            })
        .join();
    assertEquals(initialState, networkState(lab.proxyHost));
  }

  @Test
  void warnsAboutABlockingFirewallAndSuggestsAWorkingFix() throws Exception {
    sh(
        lab.proxyHost,
        "nft 'add table inet wall; add chain inet wall f { type filter hook forward priority 0; policy drop; }'");
    String warning =
        lab.startProxy("198.51.100.2", 99).out().stream()
            .filter(line -> line.contains("chain inet wall f"))
            .findFirst()
            .orElseThrow();
    sh(lab.proxyHost, warning.substring(warning.indexOf("nft '")));
    var _ = lab.startTunnel("ip --http-versions 1.1");
    awaitTunneled();
    assertEquals(
        List.of(),
        runOn(lab.proxyHost, () -> ForwardFirewall.warnings(List.of(Network.parse("10.99.0.0/24"))))
            .join());
  }
}
