package org.vexor.masque.ip.port;

import static org.vexor.masque.ip.port.OffloadBuffer.ACK;
import static org.vexor.masque.ip.port.OffloadBuffer.CHECKSUM_OFFSET;
import static org.vexor.masque.ip.port.OffloadBuffer.CHECKSUM_START;
import static org.vexor.masque.ip.port.OffloadBuffer.FLAGS;
import static org.vexor.masque.ip.port.OffloadBuffer.GSO_SIZE;
import static org.vexor.masque.ip.port.OffloadBuffer.GSO_TCPV4;
import static org.vexor.masque.ip.port.OffloadBuffer.GSO_TCPV6;
import static org.vexor.masque.ip.port.OffloadBuffer.GSO_TYPE;
import static org.vexor.masque.ip.port.OffloadBuffer.HEADER_LENGTH;
import static org.vexor.masque.ip.port.OffloadBuffer.IPV4_BYTES;
import static org.vexor.masque.ip.port.OffloadBuffer.IPV6_BYTES;
import static org.vexor.masque.ip.port.OffloadBuffer.NEEDS_CHECKSUM;
import static org.vexor.masque.ip.port.OffloadBuffer.PACKET;
import static org.vexor.masque.ip.port.OffloadBuffer.PSH;
import static org.vexor.masque.ip.port.OffloadBuffer.TCP;
import static org.vexor.masque.ip.port.OffloadBuffer.TCP_CHECKSUM;
import static org.vexor.masque.ip.port.OffloadBuffer.TCP_FLAGS;
import static org.vexor.masque.ip.port.OffloadBuffer.TCP_SEQUENCE;

import io.netty.buffer.ByteBuf;
import org.vexor.packet.xdp.header.InternetChecksum;

/// Joins consecutive segments of a TCP connection into one write to a TUN interface, under the
/// rules of the kernel's GRO. Packets keep their order. Not thread-safe.
final class Coalescer {
  /// Writes the readable bytes of a buffer, which hold `packets` packets.
  interface Writer {
    void write(OffloadBuffer buffer, int packets);
  }

  private static final int MAX_JOINED_BYTES = 65_535;
  private static final int MIN_TCP_BYTES = 20;
  private static final int DONT_FRAGMENT = 0x4000;

  /// Where a segment is verified. It follows the longest packet.
  private static final int SCRATCH = PACKET + TunPort.MAX_PACKET_BYTES;

  private final OffloadBuffer buffer = new OffloadBuffer(2 * TunPort.MAX_PACKET_BYTES);
  private final ByteBuf bytes = buffer.bytes;
  private final Writer writer;

  private int packets;

  // The layout of the first segment.
  private int ipBytes;
  private int headerBytes;
  private int payloadBytes;

  Coalescer(Writer writer) {
    this.writer = writer;
  }

  /// Writes a packet that `IpHeader` accepts, now or by the next [#flush].
  void add(ByteBuf packet) {
    int length = packet.readableBytes();
    int tcp = offsetOfJoinableTcp(packet);
    if (tcp == 0) {
      write(packet);
      return;
    }
    if (packets > 0 && continuesFlow(tcp, length)) {
      bytes.writeBytes(bytes, SCRATCH + headerBytes, length - headerBytes);
      bytes.setByte(PACKET + tcp + TCP_FLAGS, bytes.getByte(SCRATCH + tcp + TCP_FLAGS));
      packets++;
    } else {
      begin(packet);
      ipBytes = tcp;
      headerBytes = tcp + OffloadBuffer.tcpHeaderBytes(bytes, PACKET + tcp);
      payloadBytes = length - headerBytes;
    }
    if (length - headerBytes < payloadBytes || bytes.getByte(PACKET + tcp + TCP_FLAGS) != ACK) {
      flush();
    }
  }

  /// Writes a packet as it is, after those that were added.
  void write(ByteBuf packet) {
    begin(packet);
    flush();
  }

  private void begin(ByteBuf packet) {
    flush();
    bytes
        .clear()
        .writeZero(PACKET)
        .writeBytes(packet, packet.readerIndex(), packet.readableBytes());
    packets = 1;
  }

  /// Copies a TCP packet to [#SCRATCH], and returns the offset of its TCP header if it is an intact
  /// segment with data, and without IP options or special flags. Otherwise returns 0.
  private int offsetOfJoinableTcp(ByteBuf packet) {
    int length = packet.readableBytes();
    boolean isIpv4 = OffloadBuffer.isIpv4(packet, packet.readerIndex());
    if (packet.getByte(packet.readerIndex() + (isIpv4 ? 9 : 6)) != TCP) {
      return 0;
    }
    packet.getBytes(packet.readerIndex(), bytes, SCRATCH, length);
    int offset = isIpv4 ? IPV4_BYTES : IPV6_BYTES;
    int tcp = SCRATCH + offset;
    int tcpBytes = length - offset;
    // The kernel does not verify the checksums of the segments in a joined packet.
    boolean isJoinable =
        tcpBytes > MIN_TCP_BYTES
            && (bytes.getByte(tcp + TCP_FLAGS) & ~PSH) == ACK
            && OffloadBuffer.tcpHeaderBytes(bytes, tcp) >= MIN_TCP_BYTES
            && OffloadBuffer.tcpHeaderBytes(bytes, tcp) < tcpBytes
            && (!isIpv4 || isPlainIpv4())
            && isValid(buffer.pseudoHeaderSum(SCRATCH, tcpBytes) + buffer.sum(tcp, tcpBytes));
    return isJoinable ? offset : 0;
  }

  private boolean isPlainIpv4() {
    return bytes.getByte(SCRATCH) == 0x45
        && bytes.getShort(SCRATCH + 6) == DONT_FRAGMENT
        && isValid(buffer.sum(SCRATCH, IPV4_BYTES));
  }

  private static boolean isValid(long sum) {
    return InternetChecksum.fold(sum) == 0xffff;
  }

  /// Whether the segment follows the held ones, and its headers differ only in the lengths, the
  /// checksums, the IPv4 identification, the sequence number and PSH.
  private boolean continuesFlow(int tcp, int length) {
    int joinedBytes = bytes.writerIndex() - PACKET;
    return tcp == ipBytes
        && bytes.getInt(SCRATCH + tcp + TCP_SEQUENCE)
            == bytes.getInt(PACKET + tcp + TCP_SEQUENCE) + joinedBytes - headerBytes
        && isSame(tcp + TCP_SEQUENCE + Integer.BYTES, tcp + TCP_FLAGS)
        && length - headerBytes <= payloadBytes
        && joinedBytes + length - headerBytes <= MAX_JOINED_BYTES
        && (tcp == IPV4_BYTES
            ? isSame(0, 2) && isSame(6, 10) && isSame(12, tcp + TCP_SEQUENCE)
            : isSame(0, 4) && isSame(6, tcp + TCP_SEQUENCE))
        && isSame(tcp + TCP_FLAGS + 1, tcp + TCP_CHECKSUM)
        && isSame(tcp + TCP_CHECKSUM + Short.BYTES, headerBytes);
  }

  private boolean isSame(int from, int to) {
    return buffer.isSame(SCRATCH + from, PACKET + from, to - from);
  }

  /// Writes the held segments.
  void flush() {
    if (packets > 1) {
      int length = bytes.writerIndex() - PACKET;
      buffer.setLength(PACKET, length);
      bytes
          .setByte(FLAGS, NEEDS_CHECKSUM)
          .setByte(GSO_TYPE, ipBytes == IPV4_BYTES ? GSO_TCPV4 : GSO_TCPV6)
          .setShortLE(HEADER_LENGTH, headerBytes)
          .setShortLE(GSO_SIZE, payloadBytes)
          .setShortLE(CHECKSUM_START, ipBytes)
          .setShortLE(CHECKSUM_OFFSET, TCP_CHECKSUM)
          .setShort(
              PACKET + ipBytes + TCP_CHECKSUM,
              InternetChecksum.fold(buffer.pseudoHeaderSum(PACKET, length - ipBytes)));
    }
    if (packets > 0) {
      int count = packets;
      packets = 0;
      writer.write(buffer, count);
    }
  }
}
