package org.vexor.node.cli.tunnel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.node.cli.tunnel.NetworkLab.PORT;
import static org.vexor.node.cli.tunnel.NetworkLab.SERVER;
import static org.vexor.node.cli.tunnel.NetworkLab.await;
import static org.vexor.node.cli.tunnel.NetworkLab.sh;
import static org.vexor.node.cli.tunnel.NetworkLab.sourceAddressSeen;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.gateway.ip.KillSwitch;
import org.vexor.node.VexorProcess;
import org.vexor.testkit.EffectOf;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts.Host;

/// Verifies that traffic stays in a tunnel while the host's routing or resolver points elsewhere.
@RequiresRoot
final class LeakGuardTest {
  private static final String PROXY = "198.51.100.2";
  private static final String LAN_DNS = "192.0.2.53";
  private static final String TUNNEL_DNS = "203.0.113.54";

  @TempDir private Path directory;

  @Test
  void queriesToTheLanAreRedirectedIntoTheTunnel() throws IOException {
    try (var lab = new NetworkLab(directory)) {
      sh(
          lab.router,
          "ip addr add %s dev lan; ip addr add %s dev lo".formatted(LAN_DNS, TUNNEL_DNS));
      sh(lab.laptop, "sysctl -qw net.ipv4.conf.all.rp_filter=1 net.ipv4.conf.all.src_valid_mark=1");
      lab.startServer(lab.router, LAN_DNS, 53);
      lab.startServer(lab.router, LAN_DNS, 853);
      lab.startServer(lab.router, TUNNEL_DNS, 53);
      lab.startServer(lab.container, "172.17.0.2", 53);
      Files.writeString(
          directory.resolve("etc/resolv.conf"), "nameserver " + LAN_DNS, StandardOpenOption.APPEND);
      var _ = lab.startProxy(PROXY, 99);
      assertEquals("192.0.2.2", lab.sourceSeenOverTcp(lab.laptop, LAN_DNS, 853));
      VexorProcess tunnel = lab.startTunnel("ip --dns " + TUNNEL_DNS);
      assertEquals(PROXY, lab.sourceSeenOverTcp(lab.laptop, LAN_DNS, 53));
      assertEquals(PROXY, lab.sourceSeenOverTcp(lab.container, LAN_DNS, 53));
      assertTrue(lab.sourceSeenOverTcp(lab.laptop, LAN_DNS, 853).contains("refused"));

      sh(lab.laptop, "ip rule add pref 100 from 172.17.0.2 lookup main");
      assertTrue(lab.sourceSeenOverTcp(lab.container, TUNNEL_DNS, 53).contains("Timeout"));
      sh(lab.laptop, "ip rule del pref 100");
      assertEquals("172.17.0.1", lab.sourceSeenOverTcp(lab.laptop, "172.17.0.2", 53));

      // Neither a local resolver's private upstream server nor another address family is
      // redirected.
      Files.writeString(directory.resolve("etc/resolv.conf"), "nameserver 127.0.0.1\n");
      awaitUnansweredQueries(tunnel);
      var _ =
          lab.spawn(
              lab.laptop,
              "resolver",
              "dnsmasq -d -C /dev/null -R -h -z -a 127.0.0.1 --local=/com/");
      tunnel.await(() -> (tunnel.out() + " " + tunnel.err()).contains("restored the host's DNS"));
      Files.writeString(directory.resolve("etc/resolv.conf"), "nameserver 2001:db8:1::1\n");
      tunnel.await(() -> (tunnel.out() + " " + tunnel.err()).contains("queries go to 2001:db8:1:"));

      assertTrue(ProcessHandle.of(tunnel.pid()).orElseThrow().destroyForcibly());
      sh(lab.laptop, KillSwitch.CLEANUP_COMMAND);
      await(
          "direct queries after the cleanup",
          () -> lab.sourceSeenOverTcp(lab.laptop, LAN_DNS, 53).equals("192.0.2.2"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " --except 192.0.2.0/24", " --route 198.18.0.0/24"})
  @EffectOf("tunnel transparent --dns")
  void aTransparentTunnelSendsAllQueriesToItsNameServer(String options) throws IOException {
    try (var lab = new NetworkLab(directory)) {
      // Only the tunnel's name server has a listener.
      sh(
          lab.router,
          "ip addr add %s dev lan; ip addr add 2001:db8:1::53 dev lan; ip addr add %s dev lo"
              .formatted(LAN_DNS, TUNNEL_DNS));
      sh(lab.laptop, "sysctl -qw net.ipv4.conf.all.rp_filter=1");
      lab.startServer(lab.router, TUNNEL_DNS, 53);
      lab.startServer(lab.router, LAN_DNS, 80);
      lab.startServer(lab.container, "172.17.0.2", 53);
      Files.writeString(directory.resolve("etc/resolv.conf"), "nameserver 192.0.2.1\n");
      var _ = lab.startProxy(PROXY, 99);
      VexorProcess tunnel = lab.startTunnel("transparent --dns " + TUNNEL_DNS + options);
      await("a tunnel", () -> tunnel.out().toString().contains("proxy ready"));
      for (Host host : List.of(lab.laptop, lab.container)) {
        for (String server : List.of(LAN_DNS, "2001:db8:1::53", "10.0.0.2", TUNNEL_DNS)) {
          assertEquals(PROXY, lab.sourceSeenOverTcp(host, server, 53), server);
          await(
              "a response from " + server + " on " + host,
              () -> NetworkLab.sourceSeenOverUdp(host, server, 53, 64).equals(PROXY));
        }
        assertEquals("192.0.2.2", lab.sourceSeenOverTcp(host, LAN_DNS, 80));
      }
      assertEquals("172.17.0.1", lab.sourceSeenOverTcp(lab.laptop, "172.17.0.2", 53));
    }
  }

  @Test
  void aLocalResolverIsProbedAlthoughAnIpv6ServerIsListedAndIpv6IsDisabled() throws IOException {
    try (var lab = new NetworkLab(directory)) {
      sh(lab.laptop, "sysctl -qw net.ipv6.conf.all.disable_ipv6=1");
      var _ = lab.startProxy(PROXY, 99);
      VexorProcess tunnel = lab.startTunnel("ip --dns " + TUNNEL_DNS);
      Files.writeString(
          directory.resolve("etc/resolv.conf"), "nameserver ::1\nnameserver 127.0.0.1\n");
      awaitUnansweredQueries(tunnel);
    }
  }

  @Test
  void aSilentNameServerIsNamedWithoutALocalResolver() throws IOException {
    try (var lab = new NetworkLab(directory)) {
      var _ = lab.startProxy(PROXY, 99);
      VexorProcess tunnel = lab.startTunnel("ip --dns 10.20.0.53");
      awaitUnansweredQueries(tunnel);
      assertTrue((tunnel.out() + " " + tunnel.err()).contains("from 10.20.0.53; check"));
    }
  }

  @Test
  void aSplitTransparentTunnelExemptsOnlyTheCurrentNameServers() throws IOException {
    try (var lab = new NetworkLab(directory)) {
      sh(lab.router, "ip addr add %s dev lo".formatted(TUNNEL_DNS));
      lab.startServer(lab.router, TUNNEL_DNS, 53);
      var _ = lab.startProxy(PROXY, 99);
      var _ = lab.startTunnel("transparent --route 203.0.113.0/24");
      for (String server : List.of(TUNNEL_DNS, LAN_DNS)) {
        Files.writeString(directory.resolve("etc/resolv.conf"), "nameserver " + server + "\n");
        String source = server.equals(TUNNEL_DNS) ? "192.0.2.2" : PROXY;
        for (Host host : List.of(lab.laptop, lab.container)) {
          await(
              "queries from " + source,
              () -> lab.sourceSeenOverTcp(host, TUNNEL_DNS, 53).equals(source));
        }
      }
    }
  }

  @Test
  void aSplitTunnelReportsThatAnEarlierTunnelTakesItsTraffic() throws Exception {
    try (var lab = new NetworkLab(directory)) {
      var _ = lab.startProxy(PROXY, 99);
      VexorProcess full = lab.startTunnel("ip");
      VexorProcess split = lab.startTunnel("ip --route 203.0.113.0/24");
      split.await(() -> (split.out() + " " + split.err()).contains("table 30400 overrides them"));
      assertEquals(0, full.terminate());
      split.await(() -> (split.out() + " " + split.err()).contains("restored the precedence"));
    }
  }

  @Test
  void aProxyThatMovesIsFoundBesideALocalResolver() throws Exception {
    try (var lab = new NetworkLab(directory)) {
      var _ =
          lab.spawn(
              lab.laptop,
              "resolver",
              "dnsmasq -d -C /dev/null -R -h -c 0 -z -a 127.0.0.1 -S 192.0.2.1");
      await("the local resolver", () -> sh(lab.laptop, "ss -lun").contains("127.0.0.1:53"));
      Files.writeString(directory.resolve("etc/resolv.conf"), "nameserver 127.0.0.1\n");
      VexorProcess proxy = lab.startProxy(PROXY, 99);
      var _ = lab.startTunnel("ip --dns " + NetworkLab.DNS);
      assertEquals(0, proxy.terminate());
      var _ = lab.startProxy("198.51.100.3", 99);
      await(
          "tunneled traffic",
          () -> lab.sourceSeenOverTcp(lab.laptop, SERVER, PORT).startsWith("198.51.100."));
    }
  }

  @Test
  void queriesBehindTheGatewayAndOverABridgedUplinkAreRedirected() throws IOException {
    try (var lab = new NetworkLab(directory)) {
      sh(lab.router, "ip addr add %s dev lo".formatted(TUNNEL_DNS));
      lab.startServer(lab.router, TUNNEL_DNS, 53);
      Files.writeString(
          directory.resolve("etc/resolv.conf"), "nameserver 10.0.0.2", StandardOpenOption.APPEND);
      sh(lab.router, "ip addr add 192.168.1.1/24 dev lan");
      sh(
          lab.laptop,
          """
          ip link add br0 type bridge; ip addr flush dev eth0; ip link set eth0 master br0; ip link set br0 up
          ip addr add 192.168.1.2/24 dev br0; ip route add default via 192.168.1.1
          """);
      var _ = lab.startProxy(PROXY, 99);
      var _ = lab.startTunnel("ip --dns " + TUNNEL_DNS);
      assertEquals(PROXY, lab.sourceSeenOverTcp(lab.laptop, "10.0.0.2", 53));
      assertEquals(PROXY, lab.sourceSeenOverTcp(lab.laptop, "192.168.1.1", 53));
    }
  }

  @Test
  void transparentModeSparesAKubernetesServiceAndReportsAnEarlierRule() throws IOException {
    try (var lab = new NetworkLab(directory)) {
      lab.startServer(lab.container, "172.17.0.2", 80);
      sh(
          lab.laptop,
          """
          nft 'add table ip kube; add chain ip kube out { type nat hook output priority -100; }
            add rule ip kube out ip daddr 10.96.0.2 meta mark set mark or 0x4000 dnat to 172.17.0.2
            add rule ip kube out ip daddr 10.96.0.3 meta mark set mark or 0x4000 dnat to 203.0.113.80
            add chain ip kube post { type nat hook postrouting priority 100; }
            add rule ip kube post meta mark and 0x4000 != 0 meta mark set mark xor 0x4000 masquerade'
          ip route add default via 192.0.2.1 table 101; ip -6 route add default dev eth0 table 102
          """);
      var _ = lab.startProxy(PROXY, 99);
      VexorProcess tunnel = lab.startTunnel("transparent");
      await("a tunnel", () -> tunnel.out().toString().contains("proxy ready"));
      assertEquals("172.17.0.1", lab.sourceSeenOverTcp(lab.laptop, "10.96.0.2", 80));
      assertEquals(PROXY, lab.sourceSeenOverTcp(lab.laptop, "10.96.0.3", PORT));
      Supplier<String> output = () -> tunnel.out() + " " + tunnel.err();
      assertFalse(output.get().contains("default route"), output);

      sh(lab.laptop, "ip rule add pref 100 from 192.0.2.2 lookup 101");
      tunnel.await(() -> output.get().contains("the default route of table 101"));
      sh(lab.laptop, "ip rule del pref 100");
      tunnel.await(() -> output.get().contains("restored the capture"));
      sh(lab.laptop, "ip -6 rule add pref 100 from 2001:db8:1::/64 lookup 102");
      tunnel.await(() -> output.get().contains("the default route of table 102"));
    }
  }

  @Test
  void anOpenConnectionWaitsUntilADeletedRuleIsRestored() throws Exception {
    try (var lab = new NetworkLab(directory)) {
      var _ = lab.startProxy(PROXY, 99);
      sh(
          lab.router,
          """
          nft 'add table ip t; add chain ip t c { type filter hook prerouting priority 0; }
            add rule ip t c iifname lan tcp dport %s counter'
          """
              .formatted(PORT));
      assertRuleIsRestored(lab, "ip", 30_410);
      assertRuleIsRestored(lab, "transparent", 30_329);
    }
  }

  private static void assertRuleIsRestored(NetworkLab lab, String mode, int priority)
      throws Exception {
    VexorProcess tunnel = lab.startTunnel(mode);
    await("a tunnel", () -> tunnel.out().toString().contains("proxy ready"));
    try (Socket socket = lab.connect(lab.laptop, SERVER, PORT)) {
      assertEquals(PROXY, sourceAddressSeen(socket));
      // The suspended process cannot restore the rules.
      sh(lab.laptop, "kill -STOP %s; ip rule del pref %s".formatted(tunnel.pid(), priority));
      if (mode.equals("ip")) {
        sh(lab.laptop, "ip rule del pref 30401");
      }
      socket.setSoTimeout(500);
      assertThrows(SocketTimeoutException.class, () -> sourceAddressSeen(socket));
      sh(lab.laptop, "kill -CONT " + tunnel.pid());
      socket.setSoTimeout(30_000);
      assertEquals(PROXY, sourceAddressSeen(socket));
      tunnel.await(() -> (tunnel.out() + " " + tunnel.err()).contains("restored the policy"));
      assertTrue(sh(lab.router, "nft list table ip t").contains("packets 0 "), mode);
      socket.setSoLinger(true, 0); // no retransmission may outlive the tunnel
    }
    assertEquals(0, tunnel.terminate());
  }

  private static void awaitUnansweredQueries(VexorProcess tunnel) {
    tunnel.await(
        () -> (tunnel.out() + " " + tunnel.err()).contains("no response through the tunnel from"));
  }
}
