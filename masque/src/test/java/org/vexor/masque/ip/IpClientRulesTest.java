package org.vexor.masque.ip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.http.FlowEnd;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.ip.packet.IpPackets;
import org.vexor.masque.proxy.policy.Network;

/// Our CONNECT-IP client against a proxy that reconfigures the tunnel or violates the protocol.
final class IpClientRulesTest {
  private static final int UDP = 17;
  private static final IpCapsule EVERYWHERE =
      IpCapsule.RouteAdvertisement.of(
          List.of(IpRange.of(Network.parse("0.0.0.0/0"), 0), IpRange.of(Network.parse("::/0"), 0)));

  private final MasqueLab lab = new MasqueLab();
  private final ForeignIpProxy proxy = lab.also(new ForeignIpProxy(lab), ForeignIpProxy::close);
  private final IpHost host = new IpHost(lab, proxy.port(), HttpVersion.HTTP_2, IpScope.ALL);

  @AfterEach
  void closeLab() {
    lab.close();
  }

  private static IpCapsule assign(String... addresses) {
    return new IpCapsule.AddressAssign(
        List.of(addresses).stream()
            .map(each -> new AssignedAddress(0, Network.parse(each)))
            .toList());
  }

  private static ByteBuf udp(String source, String target) {
    return IpPackets.ipv4(source, target, 64, UDP, new byte[8]);
  }

  @Test
  void aWithdrawnAddressIsUsedNoMore() throws Exception {
    var tunnel = proxy.next();
    tunnel.send(assign("10.9.0.2", "10.9.0.3"));
    tunnel.send(EVERYWHERE);
    assertEquals(2, host.next().addresses().size());
    tunnel.send(assign("10.9.0.3"));
    assertEquals(1, host.next().addresses().size());
    host.port.arrives(udp("10.9.0.2", "9.9.9.9"));
    host.port.arrives(udp("10.9.0.3", "9.9.9.9"));
    assertEquals(udp("10.9.0.3", "9.9.9.9"), tunnel.packet());
    assertEquals(0x030d, host.port.next().getUnsignedShort(20), "ICMP: prohibited");
    tunnel.send(udp("9.9.9.9", "10.9.0.2"));
    tunnel.send(udp("9.9.9.9", "10.9.0.3"));
    assertEquals(udp("9.9.9.9", "10.9.0.3"), host.port.next());
  }

  @Test
  void aWithdrawnRouteIsUsedNoMore() throws Exception {
    var tunnel = proxy.next();
    tunnel.send(assign("10.9.0.2"));
    tunnel.send(EVERYWHERE);
    assertEquals(2, host.next().routes().size());
    tunnel.send(
        IpCapsule.RouteAdvertisement.of(List.of(IpRange.of(Network.parse("9.9.9.0/24"), UDP))));
    assertEquals(1, host.next().routes().size());
    host.port.arrives(udp("10.9.0.2", "8.8.8.8"));
    assertEquals(0x0300, host.port.next().getUnsignedShort(20));
    tunnel.send(udp("8.8.8.8", "10.9.0.2"));
    tunnel.send(udp("9.9.9.9", "10.9.0.2"));
    assertEquals(udp("9.9.9.9", "10.9.0.2"), host.port.next());
  }

  @Test
  void whoGivesNoAddressIsAskedForOne() throws Exception {
    var tunnel = proxy.next();
    var wishes = (IpCapsule.AddressRequest) tunnel.capsule();
    assertTrue(wishes.addresses().stream().allMatch(AssignedAddress::isNone));
    assertEquals(2, wishes.addresses().stream().map(AssignedAddress::requestId).distinct().count());
  }

  /// Open connections depend on their source address.
  @Test
  void aProxyThatBeganAnewIsAskedForTheAddressBefore() throws Exception {
    var tunnel = proxy.next();
    tunnel.send(assign("10.9.0.7"));
    tunnel.send(EVERYWHERE);
    assertEquals("10.9.0.7", host.address());
    tunnel.run(flow -> flow.packets().close());
    var second = proxy.next();
    second.send(assign("10.9.0.2"));
    second.send(EVERYWHERE);
    AssignedAddress wish = ((IpCapsule.AddressRequest) second.capsule()).addresses().getFirst();
    assertEquals(Network.parse("10.9.0.7"), wish.network());
    second.send(new IpCapsule.AddressAssign(List.of(wish)));
    assertEquals("10.9.0.7", host.address());
  }

  /// connect-ip-go 0.1.0 closes the stream when it receives ADDRESS_REQUEST.
  @Test
  void aProxyThatCannotBeAskedIsAskedOnce() throws Exception {
    var tunnel = proxy.next();
    tunnel.send(assign("10.9.0.7"));
    tunnel.send(EVERYWHERE);
    assertEquals("10.9.0.7", host.address());
    for (int i = 0; i < 2; i++) {
      tunnel.run(flow -> flow.packets().close());
      tunnel = proxy.next();
      tunnel.send(assign("10.9.0.2"));
      tunnel.send(EVERYWHERE);
    }
    assertEquals("10.9.0.2", host.address());
  }

  @Test
  void routesThatOverlapEndTheStream() throws Exception {
    var tunnel = proxy.next();
    tunnel.send(assign("10.9.0.2"));
    tunnel.send(
        new IpCapsule.RouteAdvertisement(
            List.of(
                IpRange.of(Network.parse("9.0.0.0/8"), 0),
                IpRange.of(Network.parse("9.9.9.0/24"), 0))));
    assertEquals(FlowEnd.Kind.ABORTED, MasqueLab.await(tunnel.end).kind());
    assertTrue(MasqueLab.await(proxy.next().flow).packets().isOpen(), "the client reconnects");
  }

  /// A proxy uses this to verify an MTU of 1,280 bytes (RFC 9484 §7.2).
  @Test
  void anEchoToAllNodesOfTheLinkIsAnswered() throws Exception {
    var tunnel = proxy.next();
    tunnel.send(assign("fd09::2"));
    tunnel.send(EVERYWHERE);
    assertEquals(1, host.next().addresses().size());
    byte[] echo = new byte[1_240];
    echo[0] = (byte) 128;
    tunnel.send(IpPackets.ipv6("fd09::1", "ff02::1", 1, 58, echo));
    ByteBuf answer = tunnel.packet();
    assertEquals(129, answer.getUnsignedByte(40));
    assertEquals(1_280, answer.readableBytes());
  }
}
