package org.vexor.linux.netlink;

/// The type of a route. Only [#UNICAST] provides a next hop for building a frame; for all other
/// types, send through a kernel socket.
public enum RouteKind {
  /// A single next hop on one interface.
  UNICAST,
  /// A local address.
  LOCAL,
  /// An IPv4 broadcast address.
  BROADCAST,
  /// A local IPv6 anycast address.
  ANYCAST,
  /// A multicast group.
  MULTICAST,
  /// No route, or an unreachable, prohibit or blackhole route.
  UNREACHABLE,
  /// Several next hops, or a nexthop object.
  MULTIPATH,
  /// A lightweight tunnel (MPLS, SRv6, tunnel metadata).
  ENCAPSULATED,
  /// Depends on more than the destination, through policy rules or source-specific routes.
  POLICY,
  /// Continue with the next table. A lookup never returns this.
  THROW;

  /// Maps an RTN_ number (linux/rtnetlink.h). Unknown types are left to the kernel.
  static RouteKind of(int routeType) {
    return switch (routeType) {
      case 1 -> UNICAST;
      case 2 -> LOCAL;
      case 3 -> BROADCAST;
      case 4 -> ANYCAST;
      case 5 -> MULTICAST;
      case 6, 7, 8 -> UNREACHABLE;
      case 9 -> THROW;
      default -> POLICY;
    };
  }
}
