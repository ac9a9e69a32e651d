package org.vexor.packet.xdp.route;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.vexor.linux.netlink.NetworkReader;
import org.vexor.linux.netlink.NetworkSnapshot;
import org.vexor.packet.Endpoint;
import org.vexor.packet.xdp.header.FrameHeader;
import org.vexor.testkit.net.NetworkNamespace;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;

/// Tests which destinations can use AF_XDP, with routes and neighbors from a real kernel.
///
/// The tests run on the left one of two virtual hosts, which are joined by a veth pair (`v0`) in
/// the subnet 10.77.0.0/24.
@RequiresRoot
final class DestinationsTest {
  @Test
  void usesXdpOnlyWithKnownRouteNeighbourAndFittingSize() {
    try (VirtualHosts hosts = VirtualHosts.create("packet-xdp");
        var _ = NetworkNamespace.enter(hosts.left().path());
        NetworkReader reader = NetworkReader.open()) {
      String peer = hosts.right().ipv4();
      hosts.left().ip("route", "add", "default", "via", peer);
      hosts.left().ip("route", "add", "192.0.2.0/24", "via", peer, "mtu", "1000");
      hosts.left().ip("route", "add", "blackhole", "198.51.100.0/24");
      Destinations destinations = destinations(reader);
      assertFalse(canUseXdp(destinations, peer, 10), "the neighbor is unresolved");
      assertFalse(canUseXdp(destinations, "203.0.113.7", 10), "the gateway is unresolved");

      String mac = hosts.right().run("cat", "/sys/class/net/v0/address").strip();
      for (String to : new String[] {peer, hosts.right().ipv6()}) {
        hosts.left().ip("neigh", "replace", to, "lladdr", mac, "dev", "v0", "nud", "reachable");
      }
      NetworkSnapshot network = reader.read();
      destinations.use(network, network.link("v0").orElseThrow());
      assertTrue(canUseXdp(destinations, peer, 1472));
      assertFalse(canUseXdp(destinations, peer, 1473), "exceeds the MTU");
      assertTrue(canUseXdp(destinations, hosts.right().ipv6(), 1452));
      assertFalse(
          canUseXdp(destinations, hosts.right().ipv6(), 1453),
          "exceeds the MTU with an IPv6 header");
      assertTrue(canUseXdp(destinations, "203.0.113.7", 1472), "routed via the gateway");
      assertTrue(canUseXdp(destinations, "192.0.2.7", 972));
      assertFalse(canUseXdp(destinations, "192.0.2.7", 973), "exceeds the route's MTU");
      // In order: local, loopback, two broadcast addresses, multicast, blackholed, unspecified, and
      // an unresolved neighbor.
      String[] socketOnly = {
        hosts.left().ipv4(),
        "127.0.0.1",
        "10.77.0.255",
        "255.255.255.255",
        "224.0.0.1",
        "198.51.100.1",
        "0.0.0.0",
        "10.77.0.3"
      };
      for (String to : socketOnly) {
        assertFalse(canUseXdp(destinations, to, 10), to);
      }
    }
  }

  @Test
  void reportsUsedNextHopsOnceAcrossSnapshots() {
    try (VirtualHosts hosts = VirtualHosts.create("packet-xdp");
        var _ = NetworkNamespace.enter(hosts.left().path());
        NetworkReader reader = NetworkReader.open()) {
      Endpoint peer = endpoint(hosts.right().ipv4());
      hosts.left().run("ping", "-c", "1", "-W", "5", hosts.right().ipv4());
      hosts.left().ip("route", "add", "default", "via", hosts.right().ipv4());
      Destinations destinations = destinations(reader);
      long[] hops = new long[8];
      assertEquals(0, destinations.takeUsed(hops));
      Endpoint remote = endpoint("203.0.113.7");
      assertTrue(destinations.find(remote.high(), remote.low(), 0, 0).takes(10, false));
      assertEquals(
          0, destinations.takeUsed(hops), "a lookup alone must not mark the next hop as used");
      FrameHeader header = destinations.find(remote.high(), remote.low(), 0, 0).header();
      assertTrue(header.isIpv4());
      NetworkSnapshot newSnapshot = reader.read();
      destinations.use(newSnapshot, newSnapshot.link("v0").orElseThrow());
      assertTrue(destinations.find(remote.high(), remote.low(), 0, 0).takes(10, false));
      assertEquals(1, destinations.takeUsed(hops));
      assertEquals(
          Arrays.asList(peer.high(), peer.low()),
          Arrays.asList(hops[0], hops[1]),
          "the next hop must be the gateway");
      assertEquals(0, destinations.takeUsed(hops));
    }
  }

  private static Destinations destinations(NetworkReader reader) {
    NetworkSnapshot network = reader.read();
    return new Destinations(network, network.link("v0").orElseThrow());
  }

  private static boolean canUseXdp(Destinations destinations, String address, int payloadBytes) {
    Endpoint to = endpoint(address);
    return destinations.find(to.high(), to.low(), 0, 0).takes(payloadBytes, true);
  }

  private static Endpoint endpoint(String address) {
    return Endpoint.parse(address.contains(":") ? "[" + address + "]:0" : address + ":0");
  }
}
