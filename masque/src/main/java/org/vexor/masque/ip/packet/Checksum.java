package org.vexor.masque.ip.packet;

import io.netty.buffer.ByteBuf;

/// The Internet checksum (RFC 1071).
final class Checksum {
  private Checksum() {}

  /// Returns the one's complement sum of the 16-bit words in a range of `bytes`. An odd final byte
  /// is padded with zero.
  ///
  /// @param length the length of the range in bytes; at most 64 KiB, so that the sum cannot
  ///   overflow
  static int sum(ByteBuf bytes, int offset, int length) {
    int sum = 0;
    int end = offset + (length & ~1);
    for (int index = offset; index < end; index += 2) {
      sum += bytes.getUnsignedShort(index);
    }
    return (length & 1) == 0 ? fold(sum) : fold(sum + (bytes.getUnsignedByte(end) << Byte.SIZE));
  }

  /// Adds the carries above bit 15 back into the lower 16 bits.
  private static int fold(int sum) {
    int folded = (sum & 0xffff) + (sum >>> 16);
    return (folded & 0xffff) + (folded >>> 16);
  }

  /// Returns the value for a checksum field, given the sum of the data with that field set to zero.
  static int of(int sum) {
    return ~fold(sum) & 0xffff;
  }
}
