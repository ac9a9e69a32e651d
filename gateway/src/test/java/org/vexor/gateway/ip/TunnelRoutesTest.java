package org.vexor.gateway.ip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.linux.KernelException;
import org.vexor.linux.tun.TunDevice;
import org.vexor.masque.ip.IpRange;
import org.vexor.masque.ip.client.IpConfiguration;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.testkit.net.NetworkNamespace;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;

@RequiresRoot
final class TunnelRoutesTest {
  private final VirtualHosts hosts = VirtualHosts.create("vxroutes");
  private final VirtualHosts.Host host = hosts.left();
  private final TunDevice device = inHost(() -> TunDevice.open("tun0"));
  private final TunnelRoutes routes =
      inHost(
          () ->
              new TunnelRoutes(
                  "tun0",
                  new RouteOptions(List.of(), List.of(InetAddress.ofLiteral("10.77.0.2")), 1_400)));

  @BeforeEach
  void addHostRoutes() {
    sh(
        "for to in default 10.0.0.0/8; do ip route add $to via 10.77.0.2; done; ip route add default via fd77::2");
  }

  @AfterEach
  void close() {
    routes.close();
    device.close();
    hosts.close();
  }

  private <T> T inHost(Supplier<T> task) {
    try (var _ = NetworkNamespace.enter(host.path())) {
      return task.get();
    }
  }

  private String sh(String script) {
    return host.run("sh", "-ec", script);
  }

  private void apply(int mtu, List<String> addresses, String... networks) {
    var _ =
        routes.apply(
            new IpConfiguration(
                addresses.stream().map(Network::parse).toList(),
                Stream.of(networks).map(each -> IpRange.of(Network.parse(each), 0)).toList(),
                mtu));
  }

  private void assertRoute(String query, String expected) {
    String found = sh("ip route get " + query);
    assertTrue(found.contains(expected), found);
  }

  @Test
  void theLongestPrefixWinsInASplitTunnel() {
    apply(1_500, List.of("198.18.0.2"), "10.77.0.0/16");
    assertRoute("10.77.5.1", "tun0");
    assertRoute("10.77.5.1", "mtu 1400");
    assertRoute("10.77.0.2", "v0");
    assertRoute("10.1.1.1", "v0");
    assertRoute("10.77.0.2 ipproto udp dport 53", "tun0");
    assertRoute("10.77.5.1 mark " + BypassResolver.MARK, "v0");
  }

  @Test
  void withdrawnRoutesAndFormerAddressesStayInTheTunnel() {
    apply(1_500, List.of("198.18.0.2", "fd99::2"), "0.0.0.0/0", "::/0");
    apply(1_500, List.of("198.18.0.3", "fd99::3"), "0.0.0.0/0", "::/0");
    apply(1_200, List.of("198.18.0.3"), "192.0.2.0/24");
    assertRoute("203.0.113.1", "src 198.18.0.3");
    assertRoute("2001:db8::1", "src fd99::3");
    assertRoute("2001:db8::1 from fd99::2", "tun0");
  }

  @Test
  void rulesHaveTheProtocolThatNetworkdSpares() {
    apply(1_500, List.of("198.18.0.2"), "0.0.0.0/0");
    assertEquals(sh("ip rule"), sh("ip rule show protocol kernel"));
  }

  @Test
  void deletedRulesAreRestored() {
    apply(1_500, List.of("198.18.0.2"), "0.0.0.0/0");
    assertFalse(routes.restoreRules());
    sh("ip rule del pref 30410");
    assertRoute("203.0.113.1", "v0");
    assertTrue(routes.restoreRules());
    assertRoute("203.0.113.1", "tun0");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"ip link set tun0 down", "ip addr flush tun0", "ip link set tun0 mtu 1000"})
  void blocksTrafficUntilADamagedInterfaceIsRestored(String damage) {
    apply(1_500, List.of("198.18.0.2", "fd99::2"), "0.0.0.0/0", "::/0");
    assertFalse(routes.restoreRoutes());
    sh(damage);
    assertRoute("203.0.113.1", "src 198.18.0.2");
    assertRoute("2001:db8::1", "src fd99::2");
    assertFalse(sh("ip route get 203.0.113.1; ip route get 2001:db8::1").contains("v0"));
    assertTrue(routes.restoreRoutes());
    assertRoute("203.0.113.1", "tun0");
    assertRoute("2001:db8::1", "tun0");
    assertFalse(routes.restoreRoutes());
  }

  @Test
  void aDeletedInterfaceIsAnErrorAndDoesNotLeak() {
    apply(1_500, List.of("198.18.0.2"), "0.0.0.0/0");
    sh("ip link del tun0");
    assertRoute("203.0.113.1", "vexor-guard");
    assertThrows(KernelException.class, routes::restoreRoutes);
    assertThrows(KernelException.class, routes::restoreRoutes);
  }
}
