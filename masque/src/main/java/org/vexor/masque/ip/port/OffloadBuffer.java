package org.vexor.masque.ip.port;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import org.vexor.linux.tun.TunDevice;
import org.vexor.packet.xdp.header.InternetChecksum;

/// Native memory for one read or write of a TUN interface: a `virtio_net_hdr` (virtio 1.2, §5.1.6),
/// followed by an IP packet. It is freed by the garbage collector. Not thread-safe.
final class OffloadBuffer {
  /// The offset of the IP packet.
  static final int PACKET = TunDevice.OFFLOAD_HEADER_BYTES;

  // The fields of the header, which are little-endian, and their values.
  static final int FLAGS = 0;
  static final int GSO_TYPE = 1;
  static final int HEADER_LENGTH = 2;
  static final int GSO_SIZE = 4;
  static final int CHECKSUM_START = 6;
  static final int CHECKSUM_OFFSET = 8;
  static final int NEEDS_CHECKSUM = 1;
  static final int GSO_TCPV4 = 1;
  static final int GSO_TCPV6 = 4;

  static final int IPV4_BYTES = 20;
  static final int IPV6_BYTES = 40;

  // TCP's protocol number, and the fields and flags of its header.
  static final int TCP = 6;
  static final int TCP_SEQUENCE = 4;
  static final int TCP_FLAGS = 13;
  static final int TCP_CHECKSUM = 16;
  static final int FIN = 0x01;
  static final int PSH = 0x08;
  static final int ACK = 0x10;

  final ByteBuf bytes;
  private final MemorySegment memory;

  OffloadBuffer(int maxPacketBytes) {
    ByteBuffer buffer = ByteBuffer.allocateDirect(PACKET + maxPacketBytes);
    memory = MemorySegment.ofBuffer(buffer);
    bytes = Unpooled.wrappedBuffer(buffer);
  }

  long address() {
    return memory.address();
  }

  static boolean isIpv4(ByteBuf bytes, int ip) {
    return bytes.getByte(ip) >> 4 == 4;
  }

  static int tcpHeaderBytes(ByteBuf bytes, int tcp) {
    return (bytes.getUnsignedByte(tcp + 12) >> 4) * 4;
  }

  /// Sets the length of the packet at `ip`, and the checksum of an IPv4 header.
  void setLength(int ip, int length) {
    if (isIpv4(bytes, ip)) {
      bytes.setShort(ip + 2, length).setShort(ip + 10, 0);
      bytes.setShort(ip + 10, ~InternetChecksum.fold(sum(ip, (bytes.getByte(ip) & 0xf) * 4)));
    } else {
      bytes.setShort(ip + 4, length - IPV6_BYTES);
    }
  }

  /// Returns the partial sum of TCP's pseudo-header for the packet at `ip`.
  long pseudoHeaderSum(int ip, int tcpBytes) {
    return (isIpv4(bytes, ip) ? sum(ip + 12, 8) : sum(ip + 8, 32)) + TCP + tcpBytes;
  }

  boolean isSame(int first, int second, int length) {
    return MemorySegment.mismatch(memory, first, first + length, memory, second, second + length)
        < 0;
  }

  /// Returns a partial sum for [InternetChecksum#fold].
  long sum(int offset, int length) {
    return InternetChecksum.of(memory, offset, length);
  }
}
