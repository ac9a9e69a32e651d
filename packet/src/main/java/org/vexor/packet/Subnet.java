package org.vexor.packet;

import java.net.InetAddress;

/// Addresses that begin alike, as CIDR writes them: `10.0.0.0/8`, `2001:db8::/32`, `192.0.2.7`.
///
/// @param high upper half of the first one, in the form of [Endpoint]
/// @param low lower half of it
/// @param bits how many bits of that form count: IPv4 has 96 more than one writes
public record Subnet(long high, long low, int bits) {
  private static final int BITS = 128;
  private static final int MAPPED_BITS = 96;

  public Subnet {
    if (bits < 0 || bits > BITS) {
      throw new IllegalArgumentException("prefix length " + bits + " is not between 0 and 128");
    }
    high &= mask(bits);
    low &= mask(bits - Long.SIZE);
  }

  private static long mask(int bits) {
    return bits <= 0 ? 0 : bits >= Long.SIZE ? -1L : -1L << (Long.SIZE - bits);
  }

  /// Reads one; an address alone is that address.
  ///
  /// @throws IllegalArgumentException when it is none
  public static Subnet parse(String text) {
    int slash = text.indexOf('/');
    String host = slash < 0 ? text : text.substring(0, slash);
    InetAddress address;
    try {
      // Takes literals only: no name is looked up.
      address = InetAddress.ofLiteral(host);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "'" + text + "' is not a valid address or network, such as 192.0.2.7 or 10.0.0.0/8", e);
    }
    Endpoint first = Endpoint.of(address, 0);
    int most = first.isIpv4() ? BITS - MAPPED_BITS : BITS;
    String length = slash < 0 ? Integer.toString(most) : text.substring(slash + 1);
    if (!length.matches("\\d{1,3}") || Integer.parseInt(length) > most) {
      throw new IllegalArgumentException(
          "'" + text + "': the prefix length must be between 0 and " + most);
    }
    return new Subnet(first.high(), first.low(), Integer.parseInt(length) + BITS - most);
  }

  /// Whether an address in the form of [Endpoint] is one of them.
  public boolean holds(long otherHigh, long otherLow) {
    return (otherHigh & mask(bits)) == high && (otherLow & mask(bits - Long.SIZE)) == low;
  }

  /// Whether they are of IPv4.
  public boolean isIpv4() {
    return bits >= MAPPED_BITS && Endpoint.isIpv4(high, low);
  }

  /// As CIDR writes it.
  @Override
  public String toString() {
    return Endpoint.address(high, low).getHostAddress()
        + "/"
        + (isIpv4() ? bits - MAPPED_BITS : bits);
  }
}
