package org.vexor.masque.ip.packet;

import io.netty.buffer.ByteBuf;
import java.lang.foreign.MemorySegment;
import org.vexor.packet.xdp.header.InternetChecksum;

/// The Internet checksum (RFC 1071) of a Netty buffer.
final class Checksum {
  private Checksum() {}

  /// Returns the one's complement sum of the 16-bit words in a range of at least eight bytes. An
  /// odd final byte is padded with zero.
  static int sum(ByteBuf bytes, int offset, int length) {
    MemorySegment range = MemorySegment.ofBuffer(bytes.nioBuffer(offset, length));
    return InternetChecksum.fold(InternetChecksum.of(range, 0, length));
  }

  /// Returns the value for a checksum field, given the sum of the data with that field set to zero.
  static int of(int sum) {
    return ~InternetChecksum.fold(sum) & 0xffff;
  }
}
