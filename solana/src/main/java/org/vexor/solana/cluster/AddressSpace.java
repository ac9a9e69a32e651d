package org.vexor.solana.cluster;

import java.net.InetAddress;
import java.nio.ByteBuffer;

/// The advertised addresses that a node may send to; Agave's `SocketAddrSpace`.
public enum AddressSpace {
  /// A public cluster: no loopback, private (RFC 1918, 4193), shared (RFC 6598), link-local,
  /// multicast or reserved address.
  GLOBAL,
  /// A cluster on one host or in a private network: every address.
  ANY;

  private static final long IPV4_MAPPED = 0xffffL;

  /// Whether an IPv6 or IPv4-mapped address, given as two halves, is in this space. Does not
  /// allocate.
  public boolean contains(long high, long low) {
    boolean isIpv4 = high == 0 && low >>> 32 == IPV4_MAPPED;
    return this == ANY || (isIpv4 ? isGlobal((int) low) : high >>> 61 == 1); // 2000::/3
  }

  /// Whether an address is in this space.
  public boolean contains(InetAddress address) {
    ByteBuffer bytes = ByteBuffer.wrap(address.getAddress());
    return bytes.remaining() == Integer.BYTES
        ? this == ANY || isGlobal(bytes.getInt())
        : contains(bytes.getLong(), bytes.getLong());
  }

  private static boolean isGlobal(int address) {
    int first = address >>> 24;
    int second = (address >>> 16) & 0xff;
    return switch (first) {
      case 0, 10, 127 -> false;
      case 100 -> second < 64 || second > 127;
      case 169 -> second != 254;
      case 172 -> second < 16 || second > 31;
      case 192 -> second != 168;
      default -> first < 224;
    };
  }
}
