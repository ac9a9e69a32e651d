package org.vexor.gossip.crds;

import org.apiguardian.api.API;
import org.vexor.packet.Endpoint;

/// An IP address in a contact info. The family is stored because an IPv4 address and its
/// IPv4-mapped IPv6 form are serialized differently.
///
/// @param high the upper 64 bits, as in [Endpoint]
/// @param low the lower 64 bits, as in [Endpoint]
/// @param ipv6 whether it is serialized as IPv6
@API(status = API.Status.STABLE)
public record IpAddress(long high, long low, boolean ipv6) {
  private static final long IPV4_MULTICAST_NIBBLE = 0xe;
  private static final long IPV6_MULTICAST_BYTE = 0xff;

  /// Returns the address of `endpoint`.
  public static IpAddress of(Endpoint endpoint) {
    return new IpAddress(endpoint.high(), endpoint.low(), !endpoint.isIpv4());
  }

  /// Returns the endpoint with this address and `port`.
  public Endpoint withPort(int port) {
    return new Endpoint(high, low, port);
  }

  /// Returns whether the address is neither unspecified nor multicast.
  public boolean isUnicast() {
    if (Endpoint.isIpv4(high, low)) {
      return (int) low != 0 && (low >>> 28 & 0xf) != IPV4_MULTICAST_NIBBLE;
    }
    return (high != 0 || low != 0) && high >>> 56 != IPV6_MULTICAST_BYTE;
  }
}
