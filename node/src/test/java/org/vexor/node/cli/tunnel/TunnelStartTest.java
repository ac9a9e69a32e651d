package org.vexor.node.cli.tunnel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.node.cli.tunnel.NetworkLab.DNS;
import static org.vexor.node.cli.tunnel.NetworkLab.PORT;
import static org.vexor.node.cli.tunnel.NetworkLab.SERVER;
import static org.vexor.node.cli.tunnel.NetworkLab.SERVER_V6;
import static org.vexor.node.cli.tunnel.NetworkLab.await;
import static org.vexor.node.cli.tunnel.NetworkLab.kill;
import static org.vexor.node.cli.tunnel.NetworkLab.sh;
import static org.vexor.node.cli.tunnel.NetworkLab.sourceAddressSeen;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.gateway.ip.KillSwitch;
import org.vexor.node.VexorProcess;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts.Host;

/// Verifies what a tunnel blocks before it has connected, and how it becomes full or split.
@RequiresRoot
final class TunnelStartTest extends FullTunnelLab {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "ip --route 0.0.0.0/1 --route 128.0.0.0/2 --route 192.0.0.0/2",
        "transparent --route 0.0.0.0/1 --route 128.0.0.0/2 --route 192.0.0.0/2",
        "ip --target 0.0.0.0/0"
      })
  void routesThatCoverAllAddressesMakeAFullTunnel(String arguments) throws Exception {
    lab.startServer(lab.router, "192.0.2.50", 631);
    var _ = lab.startProxy(PROXY, 99);
    var _ = lab.startTunnel(arguments);
    awaitTunneled();
    for (Host host : List.of(lab.laptop, lab.container)) {
      assertBlocked(host, SERVER_V6, PORT);
      assertEquals(LAPTOP, lab.sourceSeenOverTcp(host, "192.0.2.50", 631));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ip", "transparent"})
  void nothingGoesDirectWhileTheProxyNameDoesNotResolve(String mode) throws Exception {
    var _ = lab.startProxy(PROXY, 99);
    sh(
        lab.router,
        """
        nft 'add table ip hotel; add chain ip hotel i { type filter hook input priority 0; }
          add rule ip hotel i udp dport 53 reject'
        """);
    var _ = lab.spawnTunnel(mode + " --metrics 9100").awaitErr(line -> line.contains("/metrics"));
    assertBlocked(lab.laptop, SERVER, PORT);
    sh(lab.router, "nft delete table ip hotel");
    awaitTunneled();
  }

  @Test
  void aSplitTunnelSendsNoQueryDirect() throws Exception {
    sh(lab.router, "ip addr add %s dev lan; ip addr add 203.0.113.54 dev lo".formatted(LAN_DNS));
    lab.startServer(lab.router, LAN_DNS, 53);
    lab.startServer(lab.router, "203.0.113.54", 53);
    var _ = lab.startProxy(PROXY, 99);
    var _ = startWithoutTheProxy("ip --route 203.0.113.0/24 --dns 203.0.113.54");
    await("the guard", () -> lab.sourceSeenOverTcp(lab.laptop, LAN_DNS, 53).contains("Exception"));
    sh(lab.router, "nft delete table ip hotel");
    awaitTunneled();
    assertEquals(PROXY, lab.sourceSeenOverTcp(lab.container, LAN_DNS, 53));
  }

  /// Starts a tunnel while the router drops the packets to the proxy, until its table is deleted.
  private VexorProcess startWithoutTheProxy(String mode) throws IOException {
    sh(
        lab.router,
        """
        nft 'add table ip hotel; add chain ip hotel f { type filter hook forward priority 0; }
          add rule ip hotel f th dport 443 drop'
        """);
    VexorProcess tunnel = lab.spawnTunnel(mode + " --metrics 9100");
    var _ = tunnel.awaitErr(line -> line.contains("/metrics"));
    return tunnel;
  }

  @ParameterizedTest
  @ValueSource(strings = {"ip", "transparent"})
  void nothingGoesDirectBeforeTheFirstConnection(String mode) throws Exception {
    var _ = lab.startProxyWithRoutes("0.0.0.0/1", "128.0.0.0/1");
    var _ = startWithoutTheProxy(mode);
    for (Host host : List.of(lab.laptop, lab.container)) {
      assertBlocked(host, SERVER, PORT);
      assertBlocked(host, SERVER_V6, PORT);
    }
    sh(lab.router, "nft delete table ip hotel");
    awaitTunneled();
    assertTrue(sh(lab.laptop, "nft list tables").contains(KillSwitch.TABLE));
  }

  @Test
  void routesThatSelectAllTrafficStayClosedWhateverTheProxyAdvertises() throws Exception {
    var _ = lab.startProxyWithRoutes("0.0.0.0/1");
    kill(startWithoutTheProxy("ip --route 0.0.0.0/0"));
    assertBlocked(lab.laptop, SERVER, PORT);
    sh(lab.router, "nft delete table ip hotel");
    var _ = lab.startTunnel("ip --route 0.0.0.0/0 --metrics 9100");
    assertBlocked(lab.laptop, SERVER, PORT);
    await(
        "the reason",
        () -> sh(lab.laptop, "curl -s 127.0.0.1:9100/readyz").contains("advertises only a part"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"ip", "transparent"})
  void aSplitTunnelLetsALocalResolverLookUpTheProxy(String mode) throws Exception {
    sh(
        lab.router,
        """
        nft 'add table ip boot; add chain ip boot i { type filter hook input priority 0; }
          add rule ip boot i udp dport 53 reject'
        """);
    var _ =
        lab.spawn(
            lab.laptop,
            "resolver",
            "dnsmasq -d -C /dev/null -R -h -c 0 -z -a 127.0.0.1 -S 192.0.2.1");
    await("the local resolver", () -> sh(lab.laptop, "ss -lun").contains("127.0.0.1:53"));
    useNameServer("127.0.0.1");
    var _ = lab.startProxy(PROXY, 99);
    VexorProcess tunnel = lab.spawnTunnel(mode + " --route 203.0.113.0/24 --dns 203.0.113.54");
    tunnel.await(() -> (tunnel.out() + " " + tunnel.err()).contains("does not resolve"));
    sh(lab.router, "nft delete table ip boot");
    awaitTunneled();
  }

  @ParameterizedTest
  @ValueSource(strings = {"ip", "transparent"})
  void aKeptSocketFollowsASplitTunnelWhoseProxyResolvesLate(String mode) throws Exception {
    sh(lab.router, "ip addr add %s dev lan; ip addr add 203.0.113.54 dev lo".formatted(LAN_DNS));
    lab.startServer(lab.router, LAN_DNS, 53);
    lab.startServer(lab.router, "203.0.113.54", 53);
    sh(
        lab.router,
        """
        nft 'add table ip boot; add chain ip boot i { type filter hook input priority 0; }
          add rule ip boot i ip daddr != %s udp dport 53 reject'
        """
            .formatted(LAN_DNS));
    var _ = lab.startProxy(PROXY, 99);
    VexorProcess tunnel = lab.spawnTunnel(mode + " --route 203.0.113.0/24 --dns 203.0.113.54");
    tunnel.await(() -> (tunnel.out() + " " + tunnel.err()).contains("does not resolve"));
    if (mode.equals("transparent")) {
      tunnel.await(() -> (tunnel.out() + " " + tunnel.err()).contains("goes through"));
    }
    try (var resolver = NetworkLab.runOn(lab.laptop, () -> new DatagramSocket()).join()) {
      resolver.connect(InetAddress.ofLiteral(LAN_DNS), 53);
      resolver.setSoTimeout(1_000);
      assertEquals(LAPTOP, OpenConnectionsTest.sourceSeenBy(resolver));
      sh(lab.router, "nft delete table ip boot");
      await("a tunneled query", () -> OpenConnectionsTest.sourceSeenBy(resolver).equals(PROXY));
    }
  }

  @Test
  void aProxyWithoutADefaultRouteLiftsTheKillSwitch() throws Exception {
    useNameServer("192.0.2.1");
    var _ = lab.startProxyWithRoutes("0.0.0.0/1");
    kill(startWithoutTheProxy("ip"));
    sh(lab.router, "nft delete table ip hotel");
    await("the direct path", () -> lab.sourceSeenOverTcp(lab.laptop, SERVER, PORT).equals(LAPTOP));
    Socket open = lab.connect(lab.laptop, SERVER, PORT);
    VexorProcess split = startWithoutTheProxy("ip");
    open.getOutputStream().write(0);
    assertBlocked(lab.laptop, SERVER, PORT);
    sh(lab.router, "nft delete table ip hotel");
    split.await(() -> split.out().toString().contains(": addresses"));
    assertEquals(LAPTOP, sourceAddressSeen(open));
    assertEquals(LAPTOP, lab.sourceSeenOverTcp(lab.laptop, SERVER, PORT));
    assertFalse(sh(lab.laptop, "nft list tables").matches("(?s).*(kill_switch|vexor_start).*"));

    useNameServer(DNS);
    kill(lab.startTunnel("transparent"));
    assertBlocked(lab.laptop, SERVER, PORT);
  }

  @Test
  void aRefusedStartLeavesTheKillSwitchOfACrashedTunnel() throws Exception {
    var _ = lab.startProxy(PROXY, 99);
    kill(lab.startTunnel("ip"));
    useNameServer("192.0.2.1");
    assertEquals(2, lab.spawnTunnel("ip").awaitExit());
    assertBlocked(lab.laptop, SERVER, PORT);
  }
}
