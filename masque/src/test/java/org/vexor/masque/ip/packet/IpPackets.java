package org.vexor.masque.ip.packet;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.net.InetAddress;

/// Builds IP packets for tests.
public final class IpPackets {
  private IpPackets() {}

  /// Builds an IPv4 packet with the Don't Fragment flag and a valid header checksum.
  public static ByteBuf ipv4(
      String source, String destination, int hopLimit, int protocol, byte[] payload) {
    ByteBuf packet = Unpooled.buffer();
    // 0x45 is version 4 with a 20-byte header, 0x1234 the identification, and 0x4000 the DF flag.
    packet.writeByte(0x45).writeByte(0).writeShort(20 + payload.length).writeInt(0x1234_4000);
    packet.writeByte(hopLimit).writeByte(protocol).writeShort(0);
    packet.writeBytes(InetAddress.ofLiteral(source).getAddress());
    packet.writeBytes(InetAddress.ofLiteral(destination).getAddress());
    return packet.setShort(10, Checksum.of(Checksum.sum(packet, 0, 20))).writeBytes(payload);
  }

  /// Builds an IPv6 packet. Extension headers are part of `payload`.
  public static ByteBuf ipv6(
      String source, String destination, int hopLimit, int nextHeader, byte[] payload) {
    ByteBuf packet = Unpooled.buffer();
    packet.writeInt(6 << 28).writeShort(payload.length).writeByte(nextHeader).writeByte(hopLimit);
    packet.writeBytes(InetAddress.ofLiteral(source).getAddress());
    packet.writeBytes(InetAddress.ofLiteral(destination).getAddress());
    return packet.writeBytes(payload);
  }
}
