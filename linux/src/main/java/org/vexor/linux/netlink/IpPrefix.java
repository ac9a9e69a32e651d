package org.vexor.linux.netlink;

import org.vexor.linux.socket.AddressFamily;
import org.vexor.linux.socket.SocketAddress;

/// An address prefix. IPv4 is mapped, as in [SocketAddress].
///
/// @param bits prefix length out of 128
public record IpPrefix(long high, long low, int bits) {
  /// A route with a shorter prefix counts as a default route. VPNs override the default route with
  /// such routes, from 0.0.0.0/1 to OpenVPN's fc00::/7.
  static final int MIN_SPECIFIC_LENGTH = 8;

  private static final int MAPPED_BITS = 96;

  public boolean isIpv4() {
    return SocketAddress.isIpv4(high, low);
  }

  /// The prefix length within its own address family.
  int length() {
    return isIpv4() ? bits - MAPPED_BITS : bits;
  }

  boolean isDefaultRoute() {
    return length() < MIN_SPECIFIC_LENGTH;
  }

  /// Whether `other` is of the same address family, and lies within this prefix.
  boolean covers(IpPrefix other) {
    int commonBits =
        high == other.high
            ? Long.SIZE + Long.numberOfLeadingZeros(low ^ other.low)
            : Long.numberOfLeadingZeros(high ^ other.high);
    return isIpv4() == other.isIpv4() && bits <= Math.min(commonBits, other.bits);
  }

  AddressFamily family() {
    return isIpv4() ? AddressFamily.INET : AddressFamily.INET6;
  }
}
