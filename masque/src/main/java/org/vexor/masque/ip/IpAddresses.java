package org.vexor.masque.ip;

import io.netty.buffer.ByteBuf;
import org.vexor.packet.Endpoint;

/// Reads and writes the 4-byte and 16-byte addresses in capsules.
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

  /// Whether an IPv6 address is IPv4-mapped. That is invalid on the wire, and would be taken for
  /// IPv4 here.
  static boolean isMappedIpv4(int version, long high, long low) {
    return version == 6 && Endpoint.isIpv4(high, low);
  }
}
