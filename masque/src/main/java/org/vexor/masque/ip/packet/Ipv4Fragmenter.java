package org.vexor.masque.ip.packet;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.function.Consumer;

/// Fragments IPv4 packets as a router does (RFC 791 §3.2). Thread-safe.
public final class Ipv4Fragmenter {
  private static final int MIN_MTU = 68;
  private static final int FIXED_HEADER_BYTES = 20;
  private static final int TOTAL_LENGTH_OFFSET = 2;
  private static final int FLAGS_OFFSET = 6;
  private static final int CHECKSUM_OFFSET = 10;
  private static final int DONT_FRAGMENT = 0x4000;
  private static final int MORE_FRAGMENTS = 0x2000;
  private static final int FRAGMENT_OFFSET_MASK = 0x1fff;
  private static final int FRAGMENT_UNIT_BYTES = 8;
  private static final int END_OF_OPTIONS = 0;
  private static final int NO_OPERATION = 1;
  private static final int COPIED_FLAG = 0x80;

  private Ipv4Fragmenter() {}

  /// Splits a packet into fragments if it is IPv4, exceeds the MTU and may be fragmented.
  ///
  /// @param header the parsed header of `packet`
  /// @param fragmentConsumer called with each fragment, which is valid only during the call
  /// @return whether the packet was split
  public static boolean split(
      ByteBuf packet, IpHeader header, int mtu, Consumer<ByteBuf> fragmentConsumer) {
    if (packet.readableBytes() <= mtu || !header.isIpv4() || mtu < MIN_MTU) {
      return false;
    }
    int start = packet.readerIndex();
    int flagsAndOffset = packet.getUnsignedShort(start + FLAGS_OFFSET);
    if ((flagsAndOffset & DONT_FRAGMENT) != 0
        || (flagsAndOffset & FRAGMENT_OFFSET_MASK) * FRAGMENT_UNIT_BYTES + packet.readableBytes()
            > 0xffff) {
      return false;
    }
    int headerBytes = header.payloadOffset();
    int payloadBytes = packet.readableBytes() - headerBytes;
    int maxFragmentPayload = (mtu - headerBytes) / FRAGMENT_UNIT_BYTES * FRAGMENT_UNIT_BYTES;
    ByteBuf out = PooledByteBufAllocator.DEFAULT.directBuffer(mtu);
    try {
      for (int offset = 0; offset < payloadBytes; offset += maxFragmentPayload) {
        int length = Math.min(maxFragmentPayload, payloadBytes - offset);
        out.clear().writeBytes(packet, start, headerBytes);
        if (offset > 0) {
          clearUncopiedOptions(out, headerBytes);
        }
        out.setShort(TOTAL_LENGTH_OFFSET, headerBytes + length);
        out.setShort(
            FLAGS_OFFSET,
            (flagsAndOffset + offset / FRAGMENT_UNIT_BYTES)
                | (offset + length < payloadBytes ? MORE_FRAGMENTS : 0));
        out.setShort(CHECKSUM_OFFSET, 0);
        out.setShort(CHECKSUM_OFFSET, Checksum.of(Checksum.sum(out, 0, headerBytes)));
        fragmentConsumer.accept(out.writeBytes(packet, start + headerBytes + offset, length));
      }
    } finally {
      boolean _ = out.release();
    }
    return true;
  }

  /// Replaces the IP options that belong only in the first fragment with No Operation options.
  /// These are the options without the "copied" flag.
  private static void clearUncopiedOptions(ByteBuf header, int headerBytes) {
    int index = FIXED_HEADER_BYTES;
    while (index + 1 < headerBytes && header.getByte(index) != END_OF_OPTIONS) {
      int type = header.getUnsignedByte(index);
      int length =
          type == NO_OPERATION
              ? 1
              : Math.clamp(header.getUnsignedByte(index + 1), 2, headerBytes - index);
      for (int i = 0; i < length && (type & COPIED_FLAG) == 0; i++) {
        header.setByte(index + i, NO_OPERATION);
      }
      index += length;
    }
  }
}
