package org.vexor.quic.admission;

import java.net.InetAddress;
import java.util.Arrays;

/// The unit of per-address limits: an IPv4 address, or an IPv6 /64 prefix.
record ClientNetwork(long prefix, boolean ipv4) {
  static ClientNetwork of(InetAddress address) {
    byte[] bytes = address.getAddress();
    boolean ipv4 = bytes.length == 4;
    long prefix = 0;
    for (byte each : Arrays.copyOf(bytes, ipv4 ? 4 : 8)) {
      prefix = prefix << 8 | (each & 0xff);
    }
    return new ClientNetwork(prefix, ipv4);
  }
}
