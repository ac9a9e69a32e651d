package org.vexor.linux.netlink;

import java.util.Collection;
import java.util.Optional;
import org.vexor.linux.socket.SocketAddress;

/// Fills in the route attributes that the kernel derives at lookup time: the link's MTU and the
/// source address.
record RouteCompleter(Collection<Link> links, Collection<OwnAddress> addresses) {
  private static final int IFA_F_SECONDARY = 1;
  private static final int RT_SCOPE_UNIVERSE = 0;
  private static final int RT_SCOPE_LINK = 253;
  private static final long LINK_LOCAL = 0xFE80L << 48;
  private static final long LINK_LOCAL_MASK = 0xFFC0L << 48;

  RouteEntry complete(RouteEntry entry) {
    Route route = entry.route();
    if (route.kind() != RouteKind.UNICAST) {
      return entry;
    }
    int linkMtu =
        links.stream()
            .filter(link -> link.index() == route.interfaceIndex())
            .mapToInt(Link::mtu)
            .findFirst()
            .orElse(0);
    int mtu = route.mtuBytes() == 0 ? linkMtu : Math.min(route.mtuBytes(), linkMtu);
    Route withSource = (entry.ipv4() ? withSource4(entry) : withSource6(entry)).withMtu(mtu);
    return new RouteEntry(
        entry.ipv4(),
        entry.table(),
        entry.high(),
        entry.low(),
        entry.prefix(),
        entry.metric(),
        withSource);
  }

  /// Selects the IPv4 source like inet_select_addr: among the device's primary addresses with a
  /// wide enough scope, the first in the gateway's subnet, or else the first.
  private Route withSource4(RouteEntry entry) {
    Route route = entry.route();
    if (route.hasSource()) {
      return route;
    }
    boolean gateway4 = SocketAddress.isIpv4(route.gatewayHigh(), route.gatewayLow());
    int maxScope = route.hasGateway() ? RT_SCOPE_UNIVERSE : RT_SCOPE_LINK;
    Optional<OwnAddress> first = Optional.empty();
    for (OwnAddress own : addresses) {
      boolean eligible =
          own.interfaceIndex() == route.interfaceIndex()
              && SocketAddress.isIpv4(own.high(), own.low())
              && (own.flags() & IFA_F_SECONDARY) == 0
              && own.scope() <= maxScope;
      long differingBits = (own.low() ^ route.gatewayLow()) & RouteTable.lowMask(own.prefix() + 96);
      if (eligible && gateway4 && differingBits == 0) {
        return route.withSource(own.high(), own.low());
      }
      first = eligible && first.isEmpty() ? Optional.of(own) : first;
    }
    return first.map(own -> route.withSource(own.high(), own.low())).orElse(route);
  }

  /// Selects the IPv6 source only if there is a single candidate. With several, the kernel's choice
  /// depends on the destination (RFC 6724).
  private Route withSource6(RouteEntry entry) {
    Route route = entry.route();
    if (route.hasSource()) {
      return route;
    }
    boolean onLink = isLinkLocal(entry.high()) && entry.prefix() >= 10;
    Optional<OwnAddress> only = Optional.empty();
    for (OwnAddress own : addresses) {
      boolean eligible =
          own.interfaceIndex() == route.interfaceIndex()
              && !SocketAddress.isIpv4(own.high(), own.low())
              && isLinkLocal(own.high()) == onLink
              && own.isPreferred();
      if (eligible && only.isPresent()) {
        return route;
      }
      only = eligible ? Optional.of(own) : only;
    }
    return only.map(own -> route.withSource(own.high(), own.low())).orElse(route);
  }

  private static boolean isLinkLocal(long high) {
    return (high & LINK_LOCAL_MASK) == LINK_LOCAL;
  }
}
