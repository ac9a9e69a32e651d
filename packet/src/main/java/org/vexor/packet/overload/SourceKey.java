package org.vexor.packet.overload;

import org.vexor.packet.Datagram;
import org.vexor.packet.Endpoint;

/// Encodes the address of a sender as one `long` key. For IPv6, the key is the /64 prefix. For
/// IPv4, it is the lower 64 bits of the IPv4-mapped address `::ffff:a.b.c.d`.
public final class SourceKey {
  private SourceKey() {}

  /// Returns the key of a datagram's sender.
  public static long of(Datagram datagram) {
    return of(datagram.sourceHigh(), datagram.sourceLow());
  }

  /// Returns the key of an IPv6 or IPv4-mapped address, given as its upper and lower 64 bits.
  public static long of(long high, long low) {
    return Endpoint.isIpv4(high, low) ? low : high;
  }

  /// Formats a key as an IPv4 address or an IPv6 /64 prefix.
  static String toString(long key) {
    return Endpoint.isIpv4(0, key)
        ? Endpoint.address(0, key).getHostAddress()
        : Endpoint.address(key, 0).getHostAddress() + "/64";
  }

  /// Hashes a key to a table index of `bits` bits.
  static int index(long key, int bits) {
    // The constants are taken from the SplitMix64 generator.
    long mixed = key * 0x9e3779b97f4a7c15L;
    return (int) (((mixed ^ (mixed >>> 32)) * 0xbf58476d1ce4e5b9L) >>> (Long.SIZE - bits));
  }
}
