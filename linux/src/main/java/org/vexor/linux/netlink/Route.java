package org.vexor.linux.netlink;

/// The result of a route lookup. Addresses are pairs of big-endian longs, with IPv4 mapped.
///
/// @param kind a frame can be built from the other fields only if this is [RouteKind#UNICAST]
/// @param interfaceIndex the egress interface, or 0
/// @param gatewayHigh upper half of the gateway, which may be IPv6 for an IPv4 destination
/// @param gatewayLow lower half of the gateway; both are 0 for an on-link destination
/// @param sourceHigh upper half of the source address
/// @param sourceLow lower half of the source address; both are 0 if only the kernel can choose it
/// @param mtuBytes the smaller of the route's and the interface's MTU, or 0 if unknown
public record Route(
    RouteKind kind,
    int interfaceIndex,
    long gatewayHigh,
    long gatewayLow,
    long sourceHigh,
    long sourceLow,
    int mtuBytes) {
  /// Returns a route that has only a kind, and no next hop.
  static Route ofKind(RouteKind kind) {
    return new Route(kind, 0, 0, 0, 0, 0, 0);
  }

  /// Returns whether the next hop is a gateway rather than the destination.
  public boolean hasGateway() {
    return (gatewayHigh | gatewayLow) != 0;
  }

  /// Whether the source address is known.
  public boolean hasSource() {
    return (sourceHigh | sourceLow) != 0;
  }

  Route withSource(long high, long low) {
    return new Route(kind, interfaceIndex, gatewayHigh, gatewayLow, high, low, mtuBytes);
  }

  Route withMtu(int bytes) {
    return new Route(kind, interfaceIndex, gatewayHigh, gatewayLow, sourceHigh, sourceLow, bytes);
  }
}
