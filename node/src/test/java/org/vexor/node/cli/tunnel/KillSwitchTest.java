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
import static org.vexor.node.cli.tunnel.NetworkLab.kill;
import static org.vexor.node.cli.tunnel.NetworkLab.networkState;
import static org.vexor.node.cli.tunnel.NetworkLab.sh;
import static org.vexor.node.cli.tunnel.NetworkLab.sourceAddressSeen;
import static org.vexor.node.cli.tunnel.NetworkLab.sourceSeenOverUdp;

import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.gateway.ip.KillSwitch;
import org.vexor.node.VexorProcess;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts.Host;

/// Verifies that nothing bypasses a full tunnel, while it runs and after it has crashed.
@RequiresRoot
final class KillSwitchTest extends FullTunnelLab {
  /// The proxy's name is known only to a local resolver, whose upstream server no file names.
  @ParameterizedTest
  @ValueSource(strings = {"ip", "transparent"})
  void aCrashLeavesOnlyTheLanAndInboundConnectionsOpen(String mode) throws Exception {
    sh(lab.router, "ip addr add %s dev lan".formatted(LAN_DNS));
    lab.startServer(lab.router, LAN_DNS, 53);
    lab.startServer(lab.router, LAN_DNS, 80);
    lab.startServer(lab.laptop, "::", 22);
    lab.startServer(lab.container, "172.17.0.2", 80);
    var _ =
        lab.spawn(
            lab.laptop,
            "resolver",
            "dnsmasq -d -C /dev/null -R -h -c 0 -z -a 127.0.0.1 -S 192.0.2.1");
    await("the local resolver", () -> sh(lab.laptop, "ss -lun").contains("127.0.0.1:53"));
    useNameServer("127.0.0.1");
    var _ = lab.startProxy(PROXY, 99);
    String initialState = networkState(lab.laptop);
    Socket session = lab.connect(lab.router, LAPTOP, 22);
    VexorProcess tunnel = lab.startTunnel(mode);
    awaitTunneled();
    assertTrue(tunnel.out().toString().contains(KillSwitch.CLEANUP_COMMAND));
    sh(
        lab.router,
        """
        nft 'add table inet t; add chain inet t c { type filter hook prerouting priority 0; }
          add rule inet t c iifname lan th dport { 53, 8001 } counter'
        """);
    assertBlocked(lab.laptop, LAN_DNS, 53);
    assertBlocked(lab.container, LAN_DNS, 53);
    sh(
        lab.laptop,
        "set $(ip -6 route show default); ! bash -c \"echo query > /dev/udp/$3%eth0/53\"");
    tunnel.await(() -> (tunnel.out() + " " + tunnel.err()).contains("set --dns"));
    Socket tunneled = lab.connect(lab.laptop, SERVER_V6, PORT);
    assertTrue(sourceAddressSeen(tunneled).startsWith("2001:db8:2:"));

    kill(tunnel);
    await("the end of the owners", () -> !sh(lab.laptop, "nft list ruleset").contains("owner"));
    for (Host host : List.of(lab.laptop, lab.container)) {
      assertBlocked(host, SERVER, PORT);
      assertBlocked(host, LAN_DNS, 53);
      assertTrue(sourceSeenOverUdp(host, SERVER_V6, 64).contains("Exception"));
      assertEquals(LAPTOP, lab.sourceSeenOverTcp(host, LAN_DNS, 80));
    }
    tunneled.close();
    assertEquals(SERVER, sourceAddressSeen(session));
    assertEquals(SERVER, lab.sourceSeenOverTcp(lab.router, LAPTOP, 22));
    assertEquals(SERVER, lab.sourceSeenOverTcp(lab.router, LAPTOP, 8080));

    lab.startLeakProbe(lab.container, SERVER, PORT);
    assertEquals(2, lab.spawnTunnel(mode + " --metrics 192.0.2.2:22").awaitExit());
    VexorProcess next = lab.startTunnel(mode);
    awaitTunneled();
    String leaks = sh(lab.router, "nft list table inet t");
    assertTrue(leaks.contains("packets 0 "), leaks);
    assertEquals(0, next.terminate());
    assertEquals(initialState, networkState(lab.laptop));
  }

  @Test
  void aRawIpUplinkIsNotTakenForATunnel() throws Exception {
    sh(
        lab.laptop,
        "ip tuntap add wwan0 mode tun; ip link set wwan0 up; ip -6 route add default dev wwan0 metric 1");
    var _ = lab.startIpv4Proxy();
    var _ = lab.startTunnel("ip");
    awaitTunneled();
    String seen = lab.sourceSeenOverTcp(lab.laptop, SERVER_V6, PORT);
    assertTrue(seen.contains("refused"), seen);
  }

  @Test
  void aPrivateNameServerInAnotherVpnIsAccepted() throws Exception {
    sh(
        lab.laptop,
        "ip tuntap add wg0 mode tun; ip addr add 10.8.0.2/24 dev wg0; ip link set wg0 up");
    useNameServer("10.8.0.1");
    Path file = Files.writeString(directory.resolve("vexor.toml"), "[tunnel.ip]\nseconds = 9\n");
    VexorProcess check = lab.spawnCommand(lab.laptop, "config check " + file);
    assertEquals(0, check.awaitExit(), check.err()::toString);
    assertFalse(check.err().toString().contains("name server"), check.err()::toString);
  }

  @ParameterizedTest
  @CsvSource({"ip, private name server 10.8.0.1", "transparent, another VPN has the default route"})
  void aVpnWhoseRuleComesLaterIsRefused(String mode, String reason) throws Exception {
    sh(
        lab.laptop,
        """
        ip tuntap add wg0 mode tun; ip addr add 10.8.0.2/32 dev wg0; ip link set wg0 up
        ip route add default dev wg0 table 51820; ip rule add not fwmark 51820 table 51820
        ip rule add to 198.51.100.2 lookup main
        """);
    useNameServer("10.8.0.1");
    var _ = lab.startProxy(PROXY, 99);
    Files.writeString(directory.resolve("etc/hosts"), PROXY + " proxy.test\n");
    VexorProcess refused = lab.spawnTunnel(mode);
    assertEquals(2, refused.awaitExit());
    assertTrue(refused.err().toString().contains(reason), refused.err()::toString);
  }

  @Test
  void aVpnThatWouldCarryItsOwnTunnelIsRefusedWithAWorkingRemedy() throws Exception {
    var _ = lab.startProxy(PROXY, 99);
    Files.writeString(directory.resolve("etc/hosts"), PROXY + " proxy.test\n");
    VexorProcess tunnel = lab.startTunnel("ip --dns " + DNS);
    awaitTunneled();
    sh(
        lab.laptop,
        """
        ip tuntap add wg0 mode tun; ip addr add 10.8.0.2/32 dev wg0; ip link set wg0 up
        ip route add default dev wg0 table 51820
        ip rule add not fwmark 51820 table 51820 priority 32765
        """);
    String remedy = "ip rule add to " + PROXY + " lookup main";
    tunnel.await(() -> (tunnel.out() + " " + tunnel.err()).contains(remedy));
    assertEquals(0, tunnel.terminate());
    sh(lab.laptop, remedy);
    var _ = lab.startTunnel("ip --dns " + DNS);
    awaitTunneled();
  }

  /// The routes are those of OpenVPN's `redirect-gateway def1 ipv6`, and of a split VPN.
  @ParameterizedTest
  @ValueSource(strings = {"ip", "transparent", "ip --route 0.0.0.0/1 --route 128.0.0.0/1"})
  void anotherVpnsRoutesNeitherOverrideTheTunnelNorOutliveTheVpn(String mode) throws Exception {
    String remote = "198.18.0.1";
    sh(lab.router, "ip addr add %s dev lo".formatted(remote));
    lab.startServer(lab.router, remote, 80);
    sh(
        lab.laptop,
        """
        for i in 0 1; do ip tuntap add tun$i mode tun; ip link set tun$i up; done
        ip addr add 10.8.0.2/24 dev tun0; ip route add %s via 192.0.2.1
        for to in 0.0.0.0/1 128.0.0.0/1 ::/3 2000::/4 3000::/4 fc00::/7; do
          ip route add $to dev tun0
        done
        ip route add 198.18.0.0/24 dev tun1; ip route add 224.0.0.0/4 dev eth0
        """
            .formatted(PROXY));
    var _ = lab.startProxy(PROXY, 99);
    Files.writeString(directory.resolve("etc/hosts"), PROXY + " proxy.test\n");
    VexorProcess tunnel = lab.startTunnel(mode);
    awaitTunneled();
    if (!mode.contains("--route")) {
      assertTrue(lab.sourceSeenOverTcp(lab.laptop, SERVER_V6, PORT).startsWith("2001:db8:2:"));
    }
    assertTrue(sh(lab.laptop, "ip route get 239.1.1.1").contains("dev eth0"));

    kill(tunnel);
    sh(lab.laptop, "ip link del tun0; ip link del tun1");
    assertBlocked(lab.laptop, SERVER, PORT);
    assertBlocked(lab.laptop, SERVER_V6, PORT);
    assertBlocked(lab.laptop, remote, 80);
    sh(lab.laptop, KillSwitch.CLEANUP_COMMAND);
    await("IPv4", () -> lab.sourceSeenOverTcp(lab.laptop, remote, 80).equals(LAPTOP));
  }

  /// The routes are those of an OpenVPN that has connected through the tunnel, and is stuck.
  @ParameterizedTest
  @ValueSource(strings = {"ip", "transparent"})
  void anOutageNamesTheVpnThatHasTakenTheRouteToTheProxy(String mode) throws Exception {
    var _ = lab.startProxy(PROXY, 99);
    VexorProcess tunnel = lab.startTunnel(mode);
    awaitTunneled();
    sh(
        lab.laptop,
        """
        ip tuntap add tun0 mode tun; ip addr add 10.8.0.2/24 dev tun0; ip link set tun0 up
        for to in 0.0.0.0/1 128.0.0.0/1; do ip route add $to dev tun0; done
        """);
    tunnel.await(() -> (tunnel.out() + " " + tunnel.err()).contains("start it before this tunnel"));
  }

  /// The rules are those of wg-quick and of Tailscale.
  @ParameterizedTest
  @ValueSource(strings = {"ip", "transparent"})
  void aMarkedPacketGoesDirectOnlyIfAPolicyRuleSelectsIt(String mode) throws Exception {
    sh(
        lab.laptop,
        """
        ip rule add not fwmark 51820 lookup 51820 priority 5000
        ip rule add fwmark 0x80000/0xff0000 lookup main priority 5210
        nft 'add table ip m; add chain ip m c { type route hook output priority -200; }'
        """);
    var _ = lab.startIpv4Proxy();
    VexorProcess tunnel = lab.startTunnel(mode);
    awaitTunneled();
    sh(lab.laptop, "nft add rule ip m c tcp dport 8001 meta mark set 51820");
    assertNotEquals(LAPTOP, lab.sourceSeenOverTcp(lab.laptop, SERVER, PORT));
    kill(tunnel);
    await("the end of the owners", () -> !sh(lab.laptop, "nft list ruleset").contains("owner"));
    assertBlocked(lab.laptop, SERVER, PORT);
    sh(lab.laptop, "nft add rule ip m c tcp dport 8001 meta mark set 0x80001");
    assertEquals(LAPTOP, lab.sourceSeenOverTcp(lab.laptop, SERVER, PORT));
  }

  @Test
  void ipv6IsRefusedWithoutAnIpv6AddressUntilTheCleanupCommand() throws Exception {
    var _ = lab.startIpv4Proxy();
    VexorProcess tunnel = lab.startTunnel("ip");
    awaitTunneled();
    assertTrue(lab.sourceSeenOverTcp(lab.laptop, SERVER_V6, PORT).contains("refused"));
    assertBlocked(lab.container, SERVER_V6, PORT);
    sh(lab.laptop, "nft flush ruleset");
    assertBlocked(lab.laptop, SERVER_V6, PORT);
    tunnel.await(() -> (tunnel.out() + " " + tunnel.err()).contains("restored nftables table"));
    kill(tunnel);
    assertBlocked(lab.laptop, SERVER, PORT);
    VexorProcess split = lab.startTunnel("ip --route 203.0.113.53/32");
    var _ = split.awaitErr(line -> line.endsWith(KillSwitch.CLEANUP_COMMAND));
    sh(lab.laptop, KillSwitch.CLEANUP_COMMAND);
    await("IPv4", () -> lab.sourceSeenOverTcp(lab.laptop, SERVER, PORT).equals(LAPTOP));
    assertTrue(lab.sourceSeenOverTcp(lab.laptop, SERVER_V6, PORT).startsWith("2001:db8:1:"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"ip", "transparent"})
  void configCheckReportsAPrivateNameServer(String mode) throws Exception {
    useNameServer("fe80::1%eth0");
    Path file =
        Files.writeString(directory.resolve("vexor.toml"), "[tunnel." + mode + "]\nseconds = 9\n");
    VexorProcess check = lab.spawnCommand(lab.laptop, "config check " + file);
    assertEquals(0, check.awaitExit(), check.err()::toString);
    String output = check.out() + " " + check.err();
    assertTrue(output.contains("private name server fe80:"), output);
  }

  @ParameterizedTest
  @CsvSource({"ip, --dns " + DNS, "transparent, --dns " + DNS, "transparent, --except 192.0.2.1"})
  void aPrivateNameServerIsRefused(String mode, String remedy) throws Exception {
    useNameServer("192.0.2.1");
    var _ = lab.startProxy(PROXY, 99);
    String initialState = networkState(lab.laptop);
    VexorProcess refused = lab.spawnTunnel(mode);
    assertEquals(2, refused.awaitExit());
    assertTrue(refused.err().toString().contains("name server 192.0.2.1"), refused.err()::toString);
    assertEquals(initialState, networkState(lab.laptop));

    kill(lab.startTunnel(mode + " --route 203.0.113.0/24"));
    assertFalse(sh(lab.laptop, "nft list tables").contains("kill_switch"));
    var _ = lab.startTunnel(mode + " " + remedy);
    awaitTunneled();
  }
}
