package org.vexor.masque.ip;

import io.netty.buffer.ByteBuf;
import org.vexor.packet.Endpoint;

/// Reads and writes the 4-byte and 16-byte addresses in CONNECT-IP capsules. In memory, an address
/// is the upper and lower 64 bits (`high` and `low`) of its IPv6 or IPv4-mapped form.
final class IpAddresses {
  private IpAddresses() {}

  /// Writes 4 bytes if the address is IPv4-mapped, and 16 bytes otherwise.
  static void write(ByteBuf out, long high, long low) {
    if (Endpoint.isIpv4(high, low)) {
      out.writeInt((int) low);
    } else {
      out.writeLong(high).writeLong(low);
    }
  }

  /// Returns the size in bytes of an address of IP version 4 or 6, or 0 for any other version.
  static int length(int version) {
    return switch (version) {
      case 4 -> 4;
      case 6 -> 16;
      default -> 0;
    };
  }

  /// Returns the upper 64 bits, in IPv6 or IPv4-mapped form, of the address that begins at `index`.
  static long high(ByteBuf in, int index, int version) {
    return version == 4 ? 0 : in.getLong(index);
  }

  /// Returns the lower 64 bits, in IPv6 or IPv4-mapped form, of the address that begins at `index`.
  static long low(ByteBuf in, int index, int version) {
    return version == 4 ? Endpoint.ipv4Low(in.getInt(index)) : in.getLong(index + Long.BYTES);
  }

  /// Returns whether an address that was declared as IPv6 is IPv4-mapped. Such an address is
  /// invalid on the wire, and in memory it could not be distinguished from an IPv4 address.
  static boolean isMappedIpv4(int version, long high, long low) {
    return version == 6 && Endpoint.isIpv4(high, low);
  }
}
