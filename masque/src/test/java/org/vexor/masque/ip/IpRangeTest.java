package org.vexor.masque.ip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.packet.Endpoint;

/// Tests the conversion between an [IpRange] and CIDR networks, and the removal of an address.
final class IpRangeTest {
  private static List<String> networks(IpRange range) {
    return range.networks().stream().map(Network::toString).toList();
  }

  @Test
  void distinguishesMixedIpVersionsFromReversedBounds() {
    long ipv4 = Endpoint.ipv4Low(0x0a000001);
    assertEquals(
        "the IP range mixes an IPv4 and an IPv6 address",
        assertThrows(IllegalArgumentException.class, () -> new IpRange(0, ipv4, 1, 0, 0))
            .getMessage());
    assertEquals(
        "the start of the IP range is after its end",
        assertThrows(IllegalArgumentException.class, () -> new IpRange(0, ipv4, 0, ipv4 - 1, 0))
            .getMessage());
  }

  @Test
  void aNetworkRoundTrips() {
    for (String each :
        new String[] {"0.0.0.0/0", "10.0.0.0/8", "192.0.2.1/32", "0:0:0:0:0:0:0:0/0"}) {
      assertEquals(List.of(each), networks(IpRange.of(Network.parse(each), 0)));
    }
  }

  @Test
  void aRangeIsSplitIntoTheFewestNetworks() {
    var range = new IpRange(0, Endpoint.ipv4Low(0x0a000001), 0, Endpoint.ipv4Low(0x0a000006), 0);
    assertEquals(
        List.of("10.0.0.1/32", "10.0.0.2/31", "10.0.0.4/31", "10.0.0.6/32"), networks(range));
  }

  /// A client uses [IpRange#without] to exclude its proxy's address from the routes through the
  /// tunnel.
  @Test
  void excludesAnAddress() {
    IpRange all = IpRange.of(Network.parse("0.0.0.0/0"), 0);
    List<IpRange> remaining = all.without(0, Endpoint.ipv4Low(0xc0000207));
    assertEquals(2, remaining.size());
    assertEquals(32, remaining.stream().mapToInt(each -> each.networks().size()).sum());
    assertTrue(
        remaining.stream().noneMatch(each -> each.contains(0, Endpoint.ipv4Low(0xc0000207))));
    assertEquals(List.of(all), all.without(0, 1));
    IpRange one = IpRange.of(Network.parse("2001:db8::1"), 0);
    assertEquals(List.of(), one.without(one.startHigh(), one.startLow()));
  }

  @Property
  void networksCoverTheRangeAndNothingElse(@ForAll int one, @ForAll int other) {
    long start = Math.min(one & 0xffffffffL, other & 0xffffffffL);
    long end = Math.max(one & 0xffffffffL, other & 0xffffffffL);
    var range = new IpRange(0, Endpoint.ipv4Low((int) start), 0, Endpoint.ipv4Low((int) end), 0);
    long nextAddress = start;
    for (Network each : range.networks()) {
      IpRange networkRange = IpRange.of(each, 0);
      assertEquals(Endpoint.ipv4Low((int) nextAddress), networkRange.startLow());
      nextAddress = (networkRange.endLow() & 0xffffffffL) + 1;
    }
    assertEquals(end + 1, nextAddress);
  }
}
