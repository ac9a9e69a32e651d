package org.vexor.linux.netlink;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A snapshot of the kernel's links, addresses, routes and neighbours, from a [NetworkReader].
/// Immutable; lookups by address neither allocate nor lock.
///
/// Addresses are pairs of big-endian longs, with IPv4 mapped to `::ffff:a.b.c.d`.
public final class NetworkSnapshot {
  /// Returned by [#neighbourMac] and [#nextHopMac] for an unresolved neighbour.
  public static final long UNKNOWN_MAC = -1;

  private static final int ANY_INTERFACE = 0;

  private final List<Link> links;
  private final List<Optional<Link>> preallocatedLinkResults;
  private final List<OwnAddress> addresses;
  private final AddressTable localAddresses;
  private final AddressTable macs;
  private final RoutingTables routing;

  NetworkSnapshot(
      List<Link> links,
      List<OwnAddress> addresses,
      RoutingTables routing,
      List<Neighbour> neighbours) {
    this.links = List.copyOf(links);
    this.preallocatedLinkResults = List.copyOf(links.stream().map(Optional::of).toList());
    this.addresses = List.copyOf(addresses);
    this.routing = routing;
    localAddresses = new AddressTable(addresses.size());
    for (OwnAddress address : addresses) {
      localAddresses.put(ANY_INTERFACE, address.high(), address.low(), address.interfaceIndex());
    }
    macs = new AddressTable(neighbours.size());
    for (Neighbour neighbour : neighbours) {
      if (neighbour.isUsable()) {
        macs.put(neighbour.interfaceIndex(), neighbour.high(), neighbour.low(), neighbour.mac());
      }
    }
  }

  /// Builds a snapshot, completing each route's MTU and source address.
  static NetworkSnapshot of(
      List<Link> links,
      List<OwnAddress> addresses,
      List<Rule> rules,
      List<RouteEntry> routes,
      List<Neighbour> neighbours) {
    RouteCompleter completer = new RouteCompleter(links, addresses);
    List<RouteEntry> completed = new ArrayList<>(routes.size());
    for (RouteEntry entry : routes) {
      completed.add(completer.complete(entry));
    }
    return new NetworkSnapshot(links, addresses, new RoutingTables(rules, completed), neighbours);
  }

  /// Returns a snapshot with other neighbours, or this one if no lookup would change, as when an
  /// entry goes stale and is confirmed again.
  NetworkSnapshot withNeighbours(List<Neighbour> neighbours) {
    var other = new NetworkSnapshot(links, addresses, routing, neighbours);
    return macs.isSameAs(other.macs) ? this : other;
  }

  /// Returns the route that the kernel would choose for an unmarked, unbound socket without a TOS.
  /// If no route matches, the result's kind is [RouteKind#UNREACHABLE]. Learned path MTUs are not
  /// included.
  public Route route(long high, long low) {
    return routing.route(high, low, 0, 0);
  }

  /// Like [#route(long, long)], but also applies the policy rules for a source address. The result
  /// still carries the route's own source.
  public Route route(long high, long low, long sourceHigh, long sourceLow) {
    return routing.route(high, low, sourceHigh, sourceLow);
  }

  /// Returns whether an address family has policy rules that only the kernel can evaluate. A lookup
  /// that reaches one yields [RouteKind#POLICY].
  public boolean hasPolicyRules(boolean ipv4) {
    return routing.hasPolicy(ipv4);
  }

  /// Returns a neighbour's MAC address as a big-endian 48-bit value, or [#UNKNOWN_MAC] if there is
  /// no usable entry. See [NeighbourResolver].
  public long neighbourMac(int interfaceIndex, long high, long low) {
    return macs.get(interfaceIndex, high, low);
  }

  /// Returns the MAC address of the route's gateway, or of the destination if it is on-link; see
  /// [#neighbourMac].
  public long nextHopMac(Route route, long high, long low) {
    return route.hasGateway()
        ? neighbourMac(route.interfaceIndex(), route.gatewayHigh(), route.gatewayLow())
        : neighbourMac(route.interfaceIndex(), high, low);
  }

  /// Returns whether an address is assigned to a local interface.
  public boolean isOwn(long high, long low) {
    return localAddresses.get(ANY_INTERFACE, high, low) != AddressTable.ABSENT;
  }

  /// Returns the interface with this index.
  public Optional<Link> link(int index) {
    for (int i = 0; i < preallocatedLinkResults.size(); i++) {
      if (links.get(i).index() == index) {
        return preallocatedLinkResults.get(i);
      }
    }
    return Optional.empty();
  }

  /// The interface with this name or alternative name.
  public Optional<Link> link(String name) {
    return links.stream().filter(link -> link.hasName(name)).findFirst();
  }

  /// Returns all interfaces.
  public List<Link> links() {
    return links;
  }

  /// Returns all local addresses.
  public List<OwnAddress> addresses() {
    return addresses;
  }
}
