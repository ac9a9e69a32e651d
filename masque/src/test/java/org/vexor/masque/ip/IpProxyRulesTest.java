package org.vexor.masque.ip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.field.ProxyStatus;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.ip.packet.IpPackets;
import org.vexor.masque.ip.proxy.IpDrop;
import org.vexor.masque.proxy.policy.Network;

/// Tests the proxy's CONNECT-IP packet filter against a client that ignores its assigned addresses
/// and routes.
@EnabledOnOs(OS.LINUX)
final class IpProxyRulesTest {
  private static final int UDP = 17;

  /// The ICMP type and code for "administratively prohibited", as found at offset 20 of an IPv4
  /// packet.
  private static final int ICMP_PROHIBITED = 0x030d;

  /// The ICMP type and code for "network unreachable".
  private static final int ICMP_NETWORK_UNREACHABLE = 0x0300;

  private final IpLab lab = new IpLab("10.9.0.0/24", "fd09::/64");
  private final RawIpClient client = new RawIpClient(lab);

  @AfterEach
  void closeLab() {
    lab.close();
  }

  private long dropped(IpDrop reason) {
    return lab.proxy.ip().orElseThrow().counters().dropped(reason);
  }

  private static ByteBuf udp(String source, String target) {
    return IpPackets.ipv4(source, target, 64, UDP, new byte[8]);
  }

  @Test
  void dropsSpoofedOutOfScopeAndMalformedPackets() throws Exception {
    var tunnel = client.request("9.9.9.0/24", "17");
    tunnel.send(udp("10.9.0.3", "9.9.9.9"));
    assertEquals(ICMP_PROHIBITED, tunnel.packet().getUnsignedShort(20), "spoofed source");
    tunnel.send(udp("10.9.0.2", "8.8.8.8"));
    assertEquals(
        ICMP_NETWORK_UNREACHABLE,
        tunnel.packet().getUnsignedShort(20),
        "the destination is outside the advertised routes");
    tunnel.send(IpPackets.ipv4("10.9.0.2", "9.9.9.9", 64, 6, new byte[8]));
    assertEquals(
        ICMP_NETWORK_UNREACHABLE,
        tunnel.packet().getUnsignedShort(20),
        "the IP protocol is outside the tunnel's scope");
    // This packet has an unassigned source. The next three are malformed, with IP version 0, a
    // wrong total length and an excessive header length. Only the last, an ICMP echo, is forwarded.
    tunnel.send(IpPackets.ipv6("fe80::1", "fe80::2", 1, 58, new byte[8]));
    tunnel.send(Unpooled.wrappedBuffer(new byte[30]));
    tunnel.send(udp("10.9.0.2", "9.9.9.9").setShort(2, 200));
    tunnel.send(udp("10.9.0.2", "9.9.9.9").setByte(0, 0x4f));
    tunnel.send(IpPackets.ipv4("10.9.0.2", "9.9.9.9", 64, 1, new byte[] {8, 0, 0, 0, 0, 0, 0, 0}));
    assertEquals(
        1, lab.egress.next().getUnsignedByte(9), "ICMP is allowed with every protocol scope");
    assertTrue(lab.egress.isEmpty());
    assertEquals(2, dropped(IpDrop.BAD_SOURCE));
    assertEquals(2, dropped(IpDrop.NO_ROUTE));
    assertEquals(3, dropped(IpDrop.MALFORMED));
  }

  /// Link-local unicast and multicast packets are dropped regardless of the proxy's policy.
  @Test
  void doesNotForwardLinkLocalPackets() throws Exception {
    var tunnel = client.request("*", "*");
    for (String target : new String[] {"169.254.1.1", "224.0.0.251"}) {
      tunnel.send(udp("10.9.0.2", target));
    }
    for (String target : new String[] {"fe80::7", "ff02::fb", "ff01::1"}) {
      tunnel.send(IpPackets.ipv6("fd09::2", target, 64, UDP, new byte[8]));
    }
    tunnel.send(udp("10.9.0.2", "9.9.9.9"));
    assertEquals(0x09090909, lab.egress.next().getInt(16));
    assertTrue(lab.egress.isEmpty());
    assertEquals(5, dropped(IpDrop.NO_ROUTE));
  }

  @Test
  void sendsNoIcmpErrorInResponseToAnIcmpError() throws Exception {
    var tunnel = client.request("9.9.9.0/24", "*");
    tunnel.send(IpPackets.ipv4("10.9.0.2", "8.8.8.8", 64, 1, new byte[] {3, 1, 0, 0, 0, 0, 0, 0}));
    tunnel.send(IpPackets.ipv4("10.9.0.2", "8.8.4.4", 64, 1, new byte[] {8, 0, 0, 0, 0, 0, 0, 0}));
    assertEquals(
        0x08080404, tunnel.packet().getInt(44), "the first ICMP error must quote the echo request");
    assertEquals(2, dropped(IpDrop.NO_ROUTE));
  }

  /// A tunnel that is limited to a target network and protocol receives only packets that match
  /// this scope, plus ICMP errors from any source.
  @Test
  void dropsInboundPacketsOutsideTheScope() throws Exception {
    var tunnel = client.request("9.9.9.0/24", "17");
    assertTrue(MasqueLab.await(tunnel.head).isSuccess());
    lab.egress.inject(udp("8.8.8.8", "10.9.0.2"));
    lab.egress.inject(IpPackets.ipv4("9.9.9.9", "10.9.0.2", 64, 6, new byte[8]));
    lab.egress.inject(IpPackets.ipv4("8.8.8.8", "10.9.0.2", 64, 1, new byte[] {11, 0, 0, 0}));
    assertEquals(1, tunnel.packet().getUnsignedByte(9));
    lab.egress.inject(udp("9.9.9.9", "10.9.0.2"));
    assertEquals(UDP, tunnel.packet().getUnsignedByte(9));
    assertEquals(2, dropped(IpDrop.NO_ROUTE));
  }

  /// A client may verify an MTU of 1,280 bytes by sending an ICMPv6 (protocol 58) echo request
  /// (type 128) to all nodes, and expects an echo reply (type 129); see RFC 9484 §7.2.
  @Test
  void repliesToAnAllNodesEchoRequest() throws Exception {
    var tunnel = client.request("*", "*");
    byte[] echo = new byte[1_240];
    echo[0] = (byte) 128;
    echo[5] = 7;
    tunnel.send(IpPackets.ipv6("fe80::1", "ff02::1", 1, 58, echo));
    ByteBuf reply = tunnel.packet();
    assertEquals(
        IpPackets.ipv6("fd09::1", "fe80::1", 64, 58, echo).slice(0, 40), reply.slice(0, 40));
    assertEquals(129, reply.getUnsignedByte(40));
    assertEquals(7, reply.getUnsignedByte(45));
    assertEquals(1_280, reply.readableBytes());
  }

  @Test
  void resolvesTheTargetBeforeResponding() throws Exception {
    var tunnel = client.request(IpLab.RESOLVABLE_HOST, "17");
    assertTrue(tunnel.capsule() instanceof IpCapsule.AddressAssign);
    assertEquals(
        IpCapsule.RouteAdvertisement.of(
            List.of(
                IpRange.of(Network.parse("9.9.9.9"), UDP),
                IpRange.of(Network.parse("2620:fe::fe"), UDP))),
        tunnel.capsule());
    ResponseHead unknownHostResponse = MasqueLab.await(client.request("unknown.test", "*").head);
    assertEquals(502, unknownHostResponse.status());
    assertEquals(
        Optional.of("dns_error"),
        unknownHostResponse.proxyStatus().stream().findFirst().flatMap(ProxyStatus::error));
  }

  @Test
  void rejectsAnInvalidScope() throws Exception {
    for (String[] targetAndProtocol :
        new String[][] {
          {"10.0.0.1/8", "*"},
          {"a b", "*"},
          {"*", "256"},
          {"*", "x"},
          {"1.2.3", "*"},
          {"1.2.3.4/33", "*"},
          {"fe80::1%1", "*"},
          {"::/129", "*"}
        }) {
      assertEquals(
          400,
          MasqueLab.await(client.request(targetAndProtocol[0], targetAndProtocol[1]).head).status(),
          targetAndProtocol[0] + targetAndProtocol[1]);
    }
  }
}
