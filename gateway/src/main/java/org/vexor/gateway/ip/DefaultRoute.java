package org.vexor.gateway.ip;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.vexor.masque.ip.IpRange;
import org.vexor.masque.proxy.policy.Network;

/// Decides whether routes amount to a default route, which makes a tunnel full. They do if they
/// cover the public addresses of IPv4 or of IPv6, however they are divided.
public final class DefaultRoute {
  /// RFC 1918, RFC 3927, RFC 4193, RFC 4291 and RFC 6598.
  static final List<Network> PRIVATE =
      networks(
          "10.0.0.0/8 100.64.0.0/10 169.254.0.0/16 172.16.0.0/12 192.168.0.0/16 fc00::/7 fe80::/10");

  /// The other large blocks without public hosts (RFC 6890).
  private static final List<Network> RESERVED = networks("0.0.0.0/8 127.0.0.0/8 198.18.0.0/15");

  /// The unicast addresses of each family.
  private static final List<IpRange> UNICAST =
      List.of(
          span(Network.parse("0.0.0.0"), Network.parse("223.255.255.255")),
          IpRange.of(Network.parse("2000::/3"), 0));

  /// A user's routes may omit the proxy, and small reserved blocks. A larger gap is meant to be
  /// direct.
  private static final int SELECTED_GAP_BITS = 8;

  /// A proxy omits its own networks from the routes that it advertises: up to a /12, or a /32.
  private static final int IPV4_GAP_BITS = 20;

  private static final int IPV6_GAP_BITS = 96;

  private DefaultRoute() {}

  /// Whether the networks of `--route` select a default route. No networks select all traffic.
  public static boolean isSelectedBy(List<Network> networks) {
    List<IpRange> routes = ranges(networks).toList();
    return routes.isEmpty()
        || UNICAST.stream().anyMatch(all -> covers(routes, all, SELECTED_GAP_BITS));
  }

  /// Whether the routes that a proxy advertises are a default route.
  static boolean isCoveredBy(List<IpRange> routes) {
    return UNICAST.stream()
        .anyMatch(all -> covers(routes, all, all.isIpv4() ? IPV4_GAP_BITS : IPV6_GAP_BITS));
  }

  /// @param gapBits the logarithm of the number of addresses in the largest permitted gap
  private static boolean covers(List<IpRange> routes, IpRange all, int gapBits) {
    List<IpRange> covered =
        Stream.concat(routes.stream(), Stream.concat(ranges(PRIVATE), ranges(RESERVED)))
            .sorted(Comparator.comparing(DefaultRoute::start))
            .toList();
    BigInteger next = start(all);
    for (IpRange each : covered) {
      if (each.within(all).isPresent() && isNear(next, start(each), gapBits)) {
        next = next.max(limit(each));
      }
    }
    return isNear(next, limit(all), gapBits);
  }

  private static boolean isNear(BigInteger from, BigInteger to, int gapBits) {
    return to.subtract(from).compareTo(BigInteger.TWO.pow(gapBits)) <= 0;
  }

  private static BigInteger start(IpRange range) {
    return number(range.startHigh(), range.startLow());
  }

  /// The first address after the range.
  private static BigInteger limit(IpRange range) {
    return number(range.endHigh(), range.endLow()).add(BigInteger.ONE);
  }

  private static BigInteger number(long high, long low) {
    return new BigInteger(1, ByteBuffer.allocate(16).putLong(high).putLong(low).array());
  }

  private static IpRange span(Network first, Network last) {
    return new IpRange(first.high(), first.low(), last.high(), last.low(), 0);
  }

  private static Stream<IpRange> ranges(List<Network> networks) {
    return networks.stream().map(each -> IpRange.of(each, 0));
  }

  private static List<Network> networks(String text) {
    return Stream.of(text.split(" ")).map(Network::parse).toList();
  }
}
