package org.vexor.quic.admission;

import java.net.InetAddress;
import java.util.Arrays;

/// The key by which per-address limits group clients: an IPv4 address, or an IPv6 /64 prefix.
///
/// @param prefix the 4 bytes of the IPv4 address or the first 8 bytes of the IPv6 address, as a
///   big-endian number
record ClientNetwork(long prefix, boolean ipv4) {
  static ClientNetwork of(InetAddress address) {
    byte[] bytes = address.getAddress();
    boolean ipv4 = bytes.length == 4;
    long prefix = 0;
    for (byte octet : Arrays.copyOf(bytes, ipv4 ? 4 : 8)) {
      prefix = prefix << 8 | (octet & 0xff);
    }
    return new ClientNetwork(prefix, ipv4);
  }
}
