package org.vexor.masque.proxy.policy;

import java.util.regex.Pattern;
import org.apiguardian.api.API;
import org.vexor.packet.Endpoint;
import org.vexor.packet.Subnet;

/// An IP network (CIDR block). As in [Endpoint], IPv4 addresses are stored in IPv4-mapped IPv6
/// form.
///
/// @param high the upper 64 bits of the address
/// @param low the lower 64 bits of the address
/// @param prefixBits the prefix length within the 128 bits; for IPv4, this is the usual length plus
///   96
@API(status = API.Status.STABLE)
public record Network(long high, long low, int prefixBits) {
  private static final int IPV4_MAPPED_PREFIX_BITS = 96;
  private static final int ADDRESS_BITS = 128;

  /// Matches an IPv6 address, or an IPv4 address of exactly four decimal numbers. Leading zeros are
  /// not allowed, because some parsers read them as octal.
  private static final Pattern STRICT_LITERAL =
      Pattern.compile(
          "(?:(?:0|[1-9]\\d*)\\.){3}(?:0|[1-9]\\d*)|\\[?[\\p{XDigit}.]*:[\\p{XDigit}:.]*]?");

  public Network {
    if (prefixBits < 0 || prefixBits > ADDRESS_BITS) {
      throw new IllegalArgumentException("invalid prefix length " + prefixBits);
    }
  }

  /// Parses `ADDRESS` or `ADDRESS/BITS` as [Subnet#parse] does, but rejects what would be ambiguous
  /// in an access rule: host bits, zones, and short or zero-padded IPv4 addresses.
  ///
  /// @throws IllegalArgumentException if the text is not such a network
  public static Network parse(String text) {
    String literal = text.split("/", 2)[0];
    if (!STRICT_LITERAL.matcher(literal).matches()) {
      throw new IllegalArgumentException(
          "'" + text + "' is not a valid network; use 192.0.2.0/24 or 2001:db8::/32");
    }
    Subnet subnet = Subnet.parse(text);
    Subnet address = Subnet.parse(literal);
    var network = new Network(address.high(), address.low(), subnet.bits());
    if (network.hasHostBits()) {
      throw new IllegalArgumentException(
          "'%s' has bits set beyond its prefix of %d bits"
              .formatted(text, subnet.bits() - (address.isIpv4() ? IPV4_MAPPED_PREFIX_BITS : 0)));
    }
    return network;
  }

  /// Whether any bit after the prefix is set.
  public boolean hasHostBits() {
    return (high & ~mask(prefixBits, 0)) != 0 || (low & ~mask(prefixBits, 64)) != 0;
  }

  /// Returns whether the address with these upper and lower 64 bits is in this network.
  public boolean contains(long otherHigh, long otherLow) {
    return ((high ^ otherHigh) & mask(prefixBits, 0)) == 0
        && ((low ^ otherLow) & mask(prefixBits, 64)) == 0;
  }

  /// Returns the part of the network mask that covers the 64 bits starting at bit `firstBit`, where
  /// bit 0 is the most significant.
  private static long mask(int prefixBits, int firstBit) {
    int bits = Math.clamp(prefixBits - firstBit, 0, 64);
    return bits == 0 ? 0 : -1L << (64 - bits);
  }

  @Override
  public String toString() {
    boolean ipv4 = prefixBits >= IPV4_MAPPED_PREFIX_BITS && Endpoint.isIpv4(high, low);
    return Endpoint.address(high, low).getHostAddress()
        + "/"
        + (ipv4 ? prefixBits - IPV4_MAPPED_PREFIX_BITS : prefixBits);
  }
}
