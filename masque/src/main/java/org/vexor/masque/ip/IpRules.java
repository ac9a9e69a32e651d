package org.vexor.masque.ip;

import java.util.List;
import org.vexor.masque.ip.packet.IpHeader;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.packet.Endpoint;

/// Ingress filtering for a tunnel: a packet must come from an assigned address and go to an
/// advertised route (RFC 9484 §11, BCP 38). Immutable.
///
/// @param sources the addresses assigned to the sender
/// @param routes the routes that the receiver advertises
public record IpRules(List<Network> sources, List<IpRange> routes) {
  /// Permits nothing.
  public static final IpRules NONE = new IpRules(List.of(), List.of());

  public IpRules {
    sources = List.copyOf(sources);
    routes = List.copyOf(routes);
  }

  /// The result of checking a packet with [#judge].
  public enum Judgement {
    ALLOWED,
    /// The source address is not assigned to the sender.
    BAD_SOURCE,
    /// No advertised route covers the destination.
    NO_ROUTE
  }

  public IpRules withSources(List<Network> assigned) {
    return new IpRules(assigned, routes);
  }

  public IpRules withRoutes(List<IpRange> advertised) {
    return new IpRules(sources, advertised);
  }

  /// A copy without IPv6 addresses and routes.
  public IpRules withoutIpv6() {
    return new IpRules(
        sources.stream().filter(each -> Endpoint.isIpv4(each.high(), each.low())).toList(),
        routes.stream().filter(IpRange::isIpv4).toList());
  }

  /// Checks a packet that the holder of the assigned addresses sends. A link-local destination
  /// counts as having no route. Does not allocate.
  public Judgement judge(IpHeader packet) {
    if (!isAssigned(packet.sourceHigh(), packet.sourceLow())) {
      return Judgement.BAD_SOURCE;
    }
    return !packet.isForLink() && hasRoute(packet, packet.targetHigh(), packet.targetLow())
        ? Judgement.ALLOWED
        : Judgement.NO_ROUTE;
  }

  /// Returns whether a packet may be delivered to the holder of the assigned addresses. It must be
  /// addressed to one of them, and must come from an advertised route unless it is ICMP, which any
  /// router may send.
  public boolean admits(IpHeader packet) {
    return isAssigned(packet.targetHigh(), packet.targetLow())
        && (packet.isIcmp() || hasRoute(packet, packet.sourceHigh(), packet.sourceLow()));
  }

  /// Returns whether the address with these upper and lower 64 bits is assigned.
  public boolean isAssigned(long high, long low) {
    for (int i = 0; i < sources.size(); i++) {
      if (sources.get(i).contains(high, low)) {
        return true;
      }
    }
    return false;
  }

  /// Returns whether a route covers the address and permits the packet's protocol. Every route
  /// permits ICMP (RFC 9484 §4.6).
  private boolean hasRoute(IpHeader packet, long high, long low) {
    for (int i = 0; i < routes.size(); i++) {
      IpRange route = routes.get(i);
      boolean protocolMatches =
          route.protocol() == 0 || route.protocol() == packet.protocol() || packet.isIcmp();
      if (protocolMatches && route.contains(high, low)) {
        return true;
      }
    }
    return false;
  }
}
