package org.vexor.packet.xdp.link;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.vexor.linux.netlink.Link;
import org.vexor.linux.netlink.LinkStatus;
import org.vexor.linux.netlink.NetworkReader;
import org.vexor.linux.netlink.NetworkSnapshot;
import org.vexor.packet.Endpoint;

/// What works on a link of the calling thread's network namespace.
///
/// @param features each is named for a message
record LinkState(int carrierChanges, Set<String> features) {
  static final LinkState ABSENT = new LinkState(0, Set.of());

  private static final String CARRIER = "carrier";

  /// A documentation address (RFC 5737), which has the default route.
  private static final Endpoint REMOTE = Endpoint.parse("192.0.2.1:9");

  static LinkState read(String name) {
    NetworkSnapshot network = NetworkReader.readOnce();
    return network.link(name).map(link -> of(link, network)).orElse(ABSENT);
  }

  /// Returns whether each of the named links is up, with a route or an address.
  static Map<String, Boolean> areUp(Predicate<String> names, boolean needsIpv4) {
    NetworkSnapshot network = NetworkReader.readOnce();
    return network.links().stream()
        .filter(link -> names.test(link.name()))
        .collect(Collectors.toMap(Link::name, link -> isUp(link, network, needsIpv4)));
  }

  static boolean isWorking(Link link) {
    return link.hasCarrier() && LinkStatus.of(link.index()).isInService();
  }

  boolean hasCarrier() {
    return features.contains(CARRIER);
  }

  private static boolean isUp(Link link, NetworkSnapshot network, boolean needsIpv4) {
    Predicate<InetAddress> isUsable =
        address -> !address.isLinkLocalAddress() && (address instanceof Inet4Address) == needsIpv4;
    return isWorking(link)
        && (hasDefaultRoute(link, network) || addressesOf(link, network).anyMatch(isUsable));
  }

  private static LinkState of(Link link, NetworkSnapshot network) {
    LinkStatus status = LinkStatus.of(link.index());
    Set<String> features = new TreeSet<>();
    if (link.hasCarrier()) {
      features.add(CARRIER);
    }
    if (status.isInService()) {
      features.add("place in the bond");
    }
    if (hasDefaultRoute(link, network)) {
      features.add("default route");
    }
    addressesOf(link, network)
        .forEach(address -> features.add("address " + address.getHostAddress()));
    return new LinkState(status.carrierChanges(), features);
  }

  private static boolean hasDefaultRoute(Link link, NetworkSnapshot network) {
    return network.route(REMOTE.high(), REMOTE.low()).interfaceIndex() == ownerOf(link);
  }

  private static Stream<InetAddress> addressesOf(Link link, NetworkSnapshot network) {
    return network.addresses().stream()
        .filter(address -> address.interfaceIndex() == ownerOf(link) && address.isPreferred())
        .map(address -> Endpoint.address(address.high(), address.low()));
  }

  /// Returns the index of the interface that has the link's addresses and routes.
  private static int ownerOf(Link link) {
    return link.master() == 0 ? link.index() : link.master();
  }
}
