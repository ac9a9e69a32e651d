package org.vexor.masque.ip;

import io.netty.buffer.ByteBuf;
import org.vexor.packet.Endpoint;

/// Reads and writes the 4-byte and 16-byte addresses in CONNECT-IP capsules. In memory, an address
/// is the upper and lower 64 bits (`high` and `low`) of its IPv6 or IPv4-mapped form.
final class IpAddresses {
  private IpAddresses() {}

  static void write(ByteBuf out, long high, long low) {
    if (Endpoint.isIpv4(high, low)) {
      out.writeInt((int) low);
    } else {
      out.writeLong(high).writeLong(low);
    }
  }

  /// The address size for an IP version; 0 for an unknown version.
  static int length(int version) {
    return switch (version) {
      case 4 -> 4;
      case 6 -> 16;
      default -> 0;
    };
  }

  /// The upper half of the address that begins at `index`.
  static long high(ByteBuf in, int index, int version) {
    return version == 4 ? 0 : in.getLong(index);
  }

  /// The lower half of the address that begins at `index`.
  static long low(ByteBuf in, int index, int version) {
    return version == 4 ? Endpoint.ipv4Low(in.getInt(index)) : in.getLong(index + Long.BYTES);
  }

  /// Returns whether an address that was declared as IPv6 is IPv4-mapped. Such an address is
  /// invalid on the wire, and in memory it could not be distinguished from an IPv4 address.
  static boolean isMappedIpv4(int version, long high, long low) {
    return version == 6 && Endpoint.isIpv4(high, low);
  }
}
