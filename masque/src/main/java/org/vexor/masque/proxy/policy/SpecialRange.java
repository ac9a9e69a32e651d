package org.vexor.masque.proxy.policy;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.vexor.packet.Endpoint;

/// The IANA special-purpose address ranges (RFC 6890), which a proxy denies by default.
enum SpecialRange {
  UNSPECIFIED("this network", "0.0.0.0/8", "::/128"),
  LOOPBACK("loopback", "127.0.0.0/8", "::1/128"),
  PRIVATE("private", "10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "fc00::/7", "fec0::/10"),
  CARRIER("carrier-grade NAT", "100.64.0.0/10"),
  LINK_LOCAL("link-local", "169.254.0.0/16", "fe80::/10"),
  MULTICAST("multicast", "224.0.0.0/4", "ff00::/8"),
  RESERVED("reserved or broadcast", "240.0.0.0/4"),
  PROTOCOLS("protocol assignments", "192.0.0.0/24", "2001::/23", "192.88.99.0/24"),
  BENCHMARKING("benchmarking", "198.18.0.0/15", "2001:2::/48"),
  DOCUMENTATION(
      "documentation",
      "192.0.2.0/24",
      "198.51.100.0/24",
      "203.0.113.0/24",
      "2001:db8::/32",
      "3fff::/20"),
  DISCARD("discard-only", "100::/64"),
  LOCAL_TRANSLATION("local translation", "64:ff9b:1::/48"),
  COMPATIBLE("IPv4-compatible, deprecated", "::/96");

  /// The range from which IANA allocates global IPv6 addresses.
  private static final Network GLOBAL_UNICAST = Network.parse("2000::/3");

  /// The NAT64 well-known prefix (RFC 6052). Its addresses are not treated as special, because
  /// [AddressPolicy] checks the IPv4 address that they embed.
  private static final Network NAT64_PREFIX = Network.parse("64:ff9b::/96");

  /// The Teredo prefix. Although it lies within [#PROTOCOLS], its addresses are not treated as
  /// special, because [AddressPolicy] checks the IPv4 addresses that they embed.
  private static final Network TEREDO = Network.parse("2001::/32");

  private final String label;

  @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
  private final List<Network> networks;

  SpecialRange(String label, String... networks) {
    this.label = label;
    this.networks = Arrays.stream(networks).map(Network::parse).toList();
  }

  /// Returns the reason why the address with these upper and lower 64 bits is special, which is the
  /// label of its range or "not global unicast". Returns empty for a global unicast address.
  static Optional<String> of(long high, long low) {
    boolean ipv4 = Endpoint.isIpv4(high, low);
    if (!ipv4 && (TEREDO.contains(high, low) || NAT64_PREFIX.contains(high, low))) {
      return Optional.empty();
    }
    for (SpecialRange range : values()) {
      for (Network network : range.networks) {
        if (network.contains(high, low)) {
          return Optional.of(range.label);
        }
      }
    }
    return ipv4 || GLOBAL_UNICAST.contains(high, low)
        ? Optional.empty()
        : Optional.of("not global unicast");
  }
}
