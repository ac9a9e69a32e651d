package org.vexor.masque.ip.packet;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

/// Answers the link-local ICMPv6 echo request with which a CONNECT-IP peer verifies that the tunnel
/// carries 1,280-byte packets. A peer that gets no reply closes the tunnel (RFC 9484 §7.2).
public final class LinkEcho {
  private static final int REQUEST = 128;
  private static final int REPLY = 129;
  private static final int HEADER_BYTES = 40;
  private static final int ICMP_BYTES = 8;
  private static final int HOP_LIMIT = 64;

  /// The upper 64 bits of the multicast addresses ff02::1 (all nodes) and ff02::2 (all routers).
  private static final long GROUP_HIGH = 0xff02L << 48;

  private LinkEcho() {}

  /// Returns whether a packet is an ICMPv6 echo request to all nodes or all routers on the link.
  public static boolean isAsked(ByteBuf packet, IpHeader header) {
    return !header.isIpv4()
        && header.targetHigh() == GROUP_HIGH
        && (header.targetLow() == 1 || header.targetLow() == 2)
        && header.protocol() == IpHeader.ICMPV6
        && header.payloadOffset() == HEADER_BYTES
        && packet.readableBytes() >= HEADER_BYTES + ICMP_BYTES
        && packet.getUnsignedByte(packet.readerIndex() + HEADER_BYTES) == REQUEST;
  }

  /// Builds the echo reply.
  ///
  /// @param fromHigh the upper 64 bits of the reply's source address
  /// @param fromLow the lower 64 bits of that address
  /// @return a buffer of the request's size, which the caller must release
  public static ByteBuf answer(
      ByteBufAllocator allocator, ByteBuf packet, IpHeader header, long fromHigh, long fromLow) {
    int payload = packet.readableBytes() - HEADER_BYTES;
    ByteBuf out = allocator.directBuffer(HEADER_BYTES + payload);
    out.writeInt(6 << 28).writeShort(payload).writeByte(IpHeader.ICMPV6).writeByte(HOP_LIMIT);
    out.writeLong(fromHigh).writeLong(fromLow);
    out.writeLong(header.sourceHigh()).writeLong(header.sourceLow());
    out.writeBytes(packet, packet.readerIndex() + HEADER_BYTES, payload);
    out.setByte(HEADER_BYTES, REPLY).setShort(HEADER_BYTES + 2, 0);
    int pseudo = Checksum.sum(out, 8, 32) + IpHeader.ICMPV6 + payload;
    int sum = Checksum.sum(out, HEADER_BYTES, payload);
    return out.setShort(HEADER_BYTES + 2, Checksum.of(pseudo + sum));
  }
}
