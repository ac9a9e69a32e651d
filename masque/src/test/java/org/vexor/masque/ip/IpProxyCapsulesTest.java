package org.vexor.masque.ip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.http.FlowEnd;
import org.vexor.masque.ip.packet.IpPackets;
import org.vexor.masque.proxy.policy.Network;

/// Tests the proxy's responses to CONNECT-IP address and route capsules.
@EnabledOnOs(OS.LINUX)
final class IpProxyCapsulesTest {
  private static final int UDP = 17;

  private final IpLab lab = new IpLab("10.9.0.0/24", "fd09::/64");
  private final RawIpClient client = new RawIpClient(lab);

  @AfterEach
  void closeLab() {
    lab.close();
  }

  private static AssignedAddress address(long id, String network) {
    return new AssignedAddress(id, Network.parse(network));
  }

  private static ByteBuf udp(String source) {
    return IpPackets.ipv4(source, "9.9.9.9", 64, UDP, new byte[8]);
  }

  /// Opens a tunnel and asserts that the proxy assigns it the given addresses.
  private RawIpClient.Tunnel openTunnel(String... addresses) throws Exception {
    var tunnel = client.request("*", "*");
    assertEquals(assign(addresses), tunnel.capsule());
    assertTrue(tunnel.capsule() instanceof IpCapsule.RouteAdvertisement);
    return tunnel;
  }

  /// Returns an unsolicited ADDRESS_ASSIGN capsule, whose entries have request ID 0.
  private static IpCapsule assign(String... addresses) {
    return new IpCapsule.AddressAssign(
        List.of(addresses).stream().map(cidr -> address(0, cidr)).toList());
  }

  private static IpCapsule request(AssignedAddress... requested) {
    return new IpCapsule.AddressRequest(List.of(requested));
  }

  private static IpCapsule response(AssignedAddress... assigned) {
    return new IpCapsule.AddressAssign(List.of(assigned));
  }

  @Test
  void respondsByRequestId() throws Exception {
    var tunnel = openTunnel("10.9.0.2", "fd09::2");
    tunnel.send(request(address(7, "0.0.0.0/32"), address(9, "0.0.0.0/24")));
    assertEquals(
        response(address(7, "10.9.0.2"), address(9, "0.0.0.0/32"), address(0, "fd09::2")),
        tunnel.capsule(),
        "one address per IP version is assigned, and request 9 is refused");
  }

  @Test
  void dropsPacketsOfAReleasedAddress() throws Exception {
    var tunnel = openTunnel("10.9.0.2", "fd09::2");
    tunnel.send(request(address(1, "10.9.0.77"), address(2, "fd09::4d")));
    assertEquals(response(address(1, "10.9.0.77"), address(2, "fd09::4d")), tunnel.capsule());
    tunnel.send(udp("10.9.0.2"));
    // The proxy responds with ICMP type 3, code 13: administratively prohibited.
    assertEquals(0x030d, tunnel.packet().getUnsignedShort(20));
    tunnel.send(udp("10.9.0.77"));
    assertEquals(udp("10.9.0.77"), lab.egress.next());
    lab.egress.inject(IpPackets.ipv4("9.9.9.9", "10.9.0.2", 64, UDP, new byte[8]));
    lab.egress.inject(IpPackets.ipv4("9.9.9.9", "10.9.0.77", 64, UDP, new byte[8]));
    // Only the packet to 10.9.0.77 arrives. Offset 16 holds the destination address.
    assertEquals(0x0a09004d, tunnel.packet().getInt(16));
  }

  @Test
  void assignsAContestedAddressToTheFirstClient() throws Exception {
    var firstTunnel = openTunnel("10.9.0.2", "fd09::2");
    firstTunnel.send(request(address(1, "10.9.0.77")));
    assertEquals(response(address(1, "10.9.0.77"), address(0, "fd09::4d")), firstTunnel.capsule());
    var otherTunnel = openTunnel("10.9.0.2", "fd09::2");
    otherTunnel.send(request(address(1, "10.9.0.77")));
    assertEquals(response(address(1, "10.9.0.2"), address(0, "fd09::2")), otherTunnel.capsule());
    for (String unassignable : new String[] {"10.9.0.0", "10.9.0.1", "10.9.0.255", "10.8.0.9"}) {
      otherTunnel.send(request(address(2, unassignable)));
      assertEquals(
          response(address(2, "10.9.0.2"), address(0, "fd09::2")),
          otherTunnel.capsule(),
          unassignable);
    }
  }

  /// Each input is a complete capsule in hex, including its type and length.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          02 00                                                   | no addresses requested
          02 07 00 04 00000000 20                                 | request ID 0
          01 07 00 04 0a000001 08                                 | host bits are set
          01 07 00 04 0a000001 21                                 | a prefix of 33 bits
          01 06 00 04 0a000001                                    | truncated entry
          03 14 04 0a000000 0affffff 00 04 0a000001 0a000002 00   | routes that overlap
          03 14 04 0a000000 0affffff 00 04 0a000000 0affffff 11   | protocol 0 overlaps UDP
          03 0a 04 0b000000 0a000000 00                           | route end is before its start
          """)
  void aMalformedCapsuleAbortsOnlyItsStream(String capsule, String description) throws Exception {
    var otherTunnel = openTunnel("10.9.0.2", "fd09::2");
    var tunnel = client.request("*", "*");
    byte[] bytes = HexFormat.of().parseHex(capsule.replace(" ", ""));
    tunnel.run(
        flow -> {
          flow.packets().stream().write(Unpooled.wrappedBuffer(bytes));
          flow.packets().stream().flush();
        });
    assertEquals(FlowEnd.Kind.ABORTED, MasqueLab.await(tunnel.end).kind(), description);
    otherTunnel.send(udp("10.9.0.2"));
    assertEquals(udp("10.9.0.2"), lab.egress.next());
  }

  @Test
  void aClientTakesOverTheAddressOfItsIdleTunnel() throws Exception {
    var oldTunnel = openTunnel("10.9.0.2", "fd09::2");
    var newTunnel = openTunnel("10.9.0.3", "fd09::3");
    // The proxy lets a client take over the address of a tunnel that has been idle for a second.
    Thread.sleep(1_100);
    newTunnel.send(request(address(1, "10.9.0.2")));
    assertEquals(response(address(1, "10.9.0.2"), address(0, "fd09::2")), newTunnel.capsule());
    var _ = MasqueLab.await(oldTunnel.end);
    lab.egress.inject(IpPackets.ipv4("9.9.9.9", "10.9.0.2", 64, UDP, new byte[8]));
    assertEquals(0x0a090002, newTunnel.packet().getInt(16));
  }

  @Test
  void oneClientCannotExhaustThePool() throws Exception {
    // A quota of 0 selects the default, which is two leases per client for a pool this small.
    try (var smallPoolLab = new IpLab(0, "10.9.0.0/29")) {
      var greedyClient = new RawIpClient(smallPoolLab);
      for (int status : new int[] {200, 200, 503}) {
        assertEquals(status, MasqueLab.await(greedyClient.request("*", "*").head).status());
      }
    }
  }

  @Test
  void fragmentsFollowThePortRules() throws Exception {
    var tunnel = openTunnel("10.9.0.2", "fd09::2");
    // Offset 6 holds the flags and the fragment offset. The proxy drops the first packet, a
    // non-initial fragment to a denied network, and the second, an initial fragment that is too
    // short to contain its port. It forwards the third, a non-initial fragment to 10.8.0.1, because
    // one port of that address is allowed.
    tunnel.send(IpPackets.ipv4("10.9.0.2", "10.7.0.1", 64, UDP, new byte[8]).setShort(6, 1));
    tunnel.send(IpPackets.ipv4("10.9.0.2", "9.9.9.9", 64, UDP, new byte[2]).setShort(6, 0x2000));
    tunnel.send(IpPackets.ipv4("10.9.0.2", "10.8.0.1", 64, UDP, new byte[8]).setShort(6, 1));
    assertEquals(0x0a080001, lab.egress.next().getInt(16));
  }
}
