package org.vexor.masque.ip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.TcpRelay;
import org.vexor.masque.UdpRelay;
import org.vexor.masque.client.ClientStatus;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.ip.client.IpConfiguration;
import org.vexor.masque.ip.packet.IpPackets;
import org.vexor.masque.ip.proxy.IpCounters;
import org.vexor.masque.ip.proxy.IpDrop;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.testkit.net.FreePorts;

/// Tests CONNECT-IP between our client and our proxy over real connections.
///
/// An ICMP message has its type and code at offset 20 of an IPv4 packet: 0x030d is
/// "administratively prohibited", 0x0304 is "fragmentation needed", and 0x0b00 is "time exceeded".
@EnabledOnOs(OS.LINUX)
final class IpTunnelTest {
  private static final int UDP = 17;

  /// Builds a UDP packet to destination port `port`. `length` includes the UDP header.
  private static ByteBuf udp(String source, String destination, int port, int length) {
    byte[] payload = new byte[length];
    payload[2] = (byte) (port >> 8);
    payload[3] = (byte) port;
    return IpPackets.ipv4(source, destination, 64, UDP, payload);
  }

  private static IpCounters counters(IpLab lab) {
    return lab.proxy.ip().orElseThrow().counters();
  }

  @ParameterizedTest
  @EnumSource
  void carriesPacketsUnchangedInBothDirections(HttpVersion version) throws Exception {
    try (var lab = new IpLab("10.9.0.0/24", "fd09::/64")) {
      var host = lab.host(version, IpScope.ALL);
      IpConfiguration configuration = host.nextConfiguration();
      assertEquals(
          List.of(Network.parse("10.9.0.2"), Network.parse("fd09::2")), configuration.addresses());
      assertEquals(2, configuration.routes().size());
      assertTrue(configuration.mtu() >= 1_280);
      for (int length : new int[] {8, 1_100}) {
        // Byte 1 holds the DSCP and ECN bits, which the tunnel must preserve.
        ByteBuf outbound = udp("10.9.0.2", "9.9.9.9", 53, length).setByte(1, 0xbb);
        host.port.inject(outbound.copy());
        assertEquals(outbound, lab.egress.next());
        ByteBuf inbound = IpPackets.ipv6("2620:fe::fe", "fd09::2", 9, UDP, new byte[length]);
        lab.egress.inject(inbound.copy());
        assertEquals(inbound, host.port.next());
      }
    }
  }

  @Test
  void rejectsProhibitedPacketsWithIcmp() throws Exception {
    try (var lab = new IpLab("10.9.0.0/24")) {
      var host = lab.host(HttpVersion.HTTP_2, IpScope.ALL);
      assertEquals("10.9.0.2", host.nextAddress());
      // This proxy's policy denies port 25, and private addresses are denied by default.
      host.port.inject(udp("10.9.0.2", "9.9.9.9", 25, 8));
      assertEquals(0x030d, host.port.next().getUnsignedShort(20));
      host.port.inject(udp("10.9.0.2", "192.168.1.1", 53, 8));
      assertEquals(0x030d, host.port.next().getUnsignedShort(20));
      assertEquals(2, counters(lab).dropped(IpDrop.PROHIBITED));
      // The client drops packets from a source address that it was not assigned.
      host.port.inject(udp("10.9.0.7", "9.9.9.9", 53, 8));
      ByteBuf valid = udp("10.9.0.2", "9.9.9.9", 53, 8);
      host.port.inject(valid.copy());
      assertEquals(valid, lab.egress.next());
      assertTrue(lab.egress.isEmpty());
      lab.egress.inject(udp("9.9.9.9", "10.9.0.3", 53, 8));
      assertEquals(1, counters(lab).dropped(IpDrop.NOBODY));
    }
  }

  @Test
  void sendsPacketTooBigWithTheMtu() throws Exception {
    try (var lab = new IpLab("10.9.0.0/24")) {
      var host = lab.host(HttpVersion.HTTP_3, IpScope.ALL);
      assertEquals("10.9.0.2", host.nextAddress());
      lab.egress.inject(udp("9.9.9.9", "10.9.0.2", 53, 1_472));
      ByteBuf icmp = lab.egress.next();
      assertEquals(0x0304, icmp.getUnsignedShort(20));
      int mtu = icmp.getInt(24);
      assertTrue(mtu >= 1_100 && mtu < 1_500, "reported MTU: " + mtu);
      // The error's source is the client's address, 10.9.0.2, rather than the proxy's 10.9.0.1,
      // because the kernel drops inbound packets whose source is one of its own addresses.
      assertEquals(0x0a090002, icmp.getInt(12));
    }
  }

  @Test
  void decrementsTheHopLimitBetweenClients() throws Exception {
    try (var lab = new IpLab("10.9.0.0/24")) {
      var firstHost = lab.host(HttpVersion.HTTP_2, IpScope.ALL);
      String firstAddress = firstHost.nextAddress();
      var secondHost = lab.host(HttpVersion.HTTP_2, IpScope.ALL);
      String secondAddress = secondHost.nextAddress();
      assertNotEquals(firstAddress, secondAddress);
      firstHost.port.inject(udp(firstAddress, secondAddress, 53, 8));
      assertEquals(63, secondHost.port.next().getUnsignedByte(8));
      ByteBuf expiring = IpPackets.ipv4(firstAddress, secondAddress, 1, UDP, new byte[8]);
      firstHost.port.inject(expiring);
      assertEquals(0x0b00, firstHost.port.next().getUnsignedShort(20));
      assertEquals(1, counters(lab).dropped(IpDrop.HOP_LIMIT));
    }
  }

  @Test
  void reassignsTheAddressAfterReconnecting() throws Exception {
    try (var lab = new IpLab("10.9.0.0/24")) {
      var firstHost = lab.host(HttpVersion.HTTP_2, IpScope.ALL);
      assertEquals("10.9.0.2", firstHost.nextAddress());
      firstHost.tunnel.close();
      MasqueLab.await("the tunnel to close", () -> counters(lab).open() == 0);
      assertEquals("10.9.0.2", lab.host(HttpVersion.HTTP_2, IpScope.ALL).nextAddress());
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"HTTP_2", "HTTP_1_1"})
  void leavesASilentFallbackConnectionAfterHttp3HasReturned(HttpVersion fallback) throws Exception {
    try (var lab = new IpLab("10.9.0.0/24");
        var udp = UdpRelay.start(FreePorts.reserve(), lab.proxy.localAddress().getPort());
        var tcp =
            TcpRelay.start(
                lab.lab.loops(), udp.port(), lab.proxy.localAddress().getPort(), Duration.ZERO)) {
      udp.outage(true);
      var host =
          new IpHost(lab.lab, udp.port(), List.of(HttpVersion.HTTP_3, fallback), IpScope.ALL);
      assertEquals("10.9.0.2", host.nextAddress());
      udp.outage(false);
      MasqueLab.await("HTTP/3", () -> host.client.status().phase() == ClientStatus.Phase.READY);
      tcp.setPaused(true);
      MasqueLab.await(
          "a tunnel over HTTP/3",
          () ->
              lab.proxy.counters().openTunnels().stream()
                  .anyMatch(tunnel -> tunnel.version() == HttpVersion.HTTP_3));
    }
  }

  /// With `isSilent`, the proxy never receives the reset of the old stream, which holds the
  /// client's only address.
  @ParameterizedTest
  @CsvSource({"HTTP_2, false", "HTTP_1_1, false", "HTTP_2, true", "HTTP_1_1, true"})
  void keepsItsOnlyAddressWhenItReturnsToHttp3(HttpVersion fallback, boolean isSilent)
      throws Exception {
    try (var lab = new IpLab(1, "10.9.0.0/24");
        var udp = UdpRelay.start(FreePorts.reserve(), lab.proxy.localAddress().getPort());
        var tcp =
            TcpRelay.start(
                lab.lab.loops(), udp.port(), lab.proxy.localAddress().getPort(), Duration.ZERO)) {
      udp.outage(true);
      var host =
          new IpHost(lab.lab, udp.port(), List.of(HttpVersion.HTTP_3, fallback), IpScope.ALL);
      assertEquals("10.9.0.2", host.nextAddress());
      ByteBuf outbound = udp("10.9.0.2", "9.9.9.9", 53, 8);
      host.port.inject(outbound.copy());
      assertEquals(outbound, lab.egress.next());
      host.configurations.clear();
      tcp.setPaused(isSilent);
      udp.outage(false);
      assertEquals("10.9.0.2", host.nextAddress());
      MasqueLab.await(
          () -> "only a tunnel over HTTP/3: " + lab.proxy.counters().openTunnels(),
          () ->
              lab.proxy.counters().openTunnels().stream()
                  .map(tunnel -> tunnel.version())
                  .toList()
                  .equals(List.of(HttpVersion.HTTP_3)));
      host.port.inject(outbound.copy());
      assertEquals(outbound, lab.egress.next());
      ByteBuf inbound = udp("9.9.9.9", "10.9.0.2", 53, 8);
      lab.egress.inject(inbound.copy());
      assertEquals(inbound, host.port.next());
      assertEquals(1, host.lossReasons.size(), "the proxy must not refuse: " + host.lossReasons);
    }
  }

  @Test
  void reportsAnExhaustedPoolAndRetries() throws Exception {
    try (var lab = new IpLab("10.9.0.0/30")) {
      var firstHost = lab.host(HttpVersion.HTTP_2, IpScope.ALL);
      assertEquals("10.9.0.2", firstHost.nextAddress());
      var secondHost = lab.host(HttpVersion.HTTP_2, IpScope.ALL);
      MasqueLab.await(
          () -> "a pool exhaustion error; got " + secondHost.lossReasons,
          () ->
              secondHost.lossReasons.stream()
                  .anyMatch(reason -> reason.contains("pool is exhausted")));
      firstHost.tunnel.close();
      assertEquals("10.9.0.2", secondHost.nextAddress());
    }
  }

  @Test
  void aScopeNarrowsTheRoutes() throws Exception {
    try (var lab = new IpLab("10.9.0.0/24")) {
      var scope = new IpScope(Optional.empty(), Optional.of(Network.parse("9.9.9.0/24")), UDP);
      var host = lab.host(HttpVersion.HTTP_2, scope);
      assertEquals(
          List.of(IpRange.of(Network.parse("9.9.9.0/24"), UDP)), host.nextConfiguration().routes());
    }
  }

  /// IPv6 requires an MTU of at least 1,280 bytes (RFC 9484 §7.2). A path that carries only
  /// 1,300-byte UDP datagrams leaves less than that after the QUIC overhead.
  @Test
  void disablesIpv6BelowTheMinimumMtu() throws Exception {
    try (var lab = new IpLab("10.9.0.0/24", "fd09::/64");
        var relay = UdpRelay.start(0, lab.proxy.localAddress().getPort())) {
      relay.limitSize(1_300);
      var host = new IpHost(lab.lab, relay.port(), HttpVersion.HTTP_3, IpScope.ALL);
      assertEquals(2, host.nextConfiguration().addresses().size());
      MasqueLab.await(
          () -> "an IPv4-only configuration; got " + host.configurations,
          () ->
              host.configurations.stream()
                  .anyMatch(
                      configuration ->
                          configuration.addresses().equals(List.of(Network.parse("10.9.0.2")))
                              && configuration.mtu() < 1_300));
      ByteBuf outbound = udp("10.9.0.2", "9.9.9.9", 53, 1_100);
      host.port.inject(outbound.copy());
      assertEquals(outbound, lab.egress.next());
    }
  }
}
