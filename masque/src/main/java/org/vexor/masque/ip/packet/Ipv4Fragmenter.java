package org.vexor.masque.ip.packet;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.function.Consumer;

/// Fragments IPv4 packets as a router does (RFC 791 §3.2). Thread-safe.
public final class Ipv4Fragmenter {
  private static final int MIN_MTU = 68;
  private static final int FIXED_HEADER_BYTES = 20;
  private static final int LENGTH = 2;
  private static final int FLAGS = 6;
  private static final int CHECKSUM = 10;
  private static final int DONT_FRAGMENT = 0x4000;
  private static final int MORE_FRAGMENTS = 0x2000;
  private static final int OFFSET_MASK = 0x1fff;
  private static final int UNIT = 8;
  private static final int END_OF_OPTIONS = 0;
  private static final int NO_OPERATION = 1;
  private static final int COPIED = 0x80;

  private Ipv4Fragmenter() {}

  /// Splits a packet if it is IPv4, exceeds the MTU and may be fragmented.
  ///
  /// @param header the parsed header of `packet`
  /// @param fragments receives each fragment, which is valid only during the call
  /// @return false if the packet was not split
  public static boolean split(
      ByteBuf packet, IpHeader header, int mtu, Consumer<ByteBuf> fragments) {
    if (packet.readableBytes() <= mtu || !header.isIpv4() || mtu < MIN_MTU) {
      return false;
    }
    int start = packet.readerIndex();
    int flags = packet.getUnsignedShort(start + FLAGS);
    if ((flags & DONT_FRAGMENT) != 0
        || (flags & OFFSET_MASK) * UNIT + packet.readableBytes() > 0xffff) {
      return false;
    }
    int headerBytes = header.payloadOffset();
    int payloadBytes = packet.readableBytes() - headerBytes;
    int step = (mtu - headerBytes) / UNIT * UNIT;
    ByteBuf out = PooledByteBufAllocator.DEFAULT.directBuffer(mtu);
    try {
      for (int offset = 0; offset < payloadBytes; offset += step) {
        int length = Math.min(step, payloadBytes - offset);
        out.clear().writeBytes(packet, start, headerBytes);
        if (offset > 0) {
          clearUncopiedOptions(out, headerBytes);
        }
        out.setShort(LENGTH, headerBytes + length);
        out.setShort(
            FLAGS, (flags + offset / UNIT) | (offset + length < payloadBytes ? MORE_FRAGMENTS : 0));
        out.setShort(CHECKSUM, 0);
        out.setShort(CHECKSUM, Checksum.of(Checksum.sum(out, 0, headerBytes)));
        fragments.accept(out.writeBytes(packet, start + headerBytes + offset, length));
      }
    } finally {
      boolean _ = out.release();
    }
    return true;
  }

  /// Overwrites with no-ops the IP options that belong only in the first fragment, which are those
  /// without the "copied" flag.
  private static void clearUncopiedOptions(ByteBuf header, int end) {
    int at = FIXED_HEADER_BYTES;
    while (at + 1 < end && header.getByte(at) != END_OF_OPTIONS) {
      int type = header.getUnsignedByte(at);
      int length =
          type == NO_OPERATION ? 1 : Math.clamp(header.getUnsignedByte(at + 1), 2, end - at);
      for (int i = 0; i < length && (type & COPIED) == 0; i++) {
        header.setByte(at + i, NO_OPERATION);
      }
      at += length;
    }
  }
}
