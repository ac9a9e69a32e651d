package org.vexor.masque.ip.port;

import static org.vexor.masque.ip.port.OffloadBuffer.CHECKSUM_OFFSET;
import static org.vexor.masque.ip.port.OffloadBuffer.CHECKSUM_START;
import static org.vexor.masque.ip.port.OffloadBuffer.FIN;
import static org.vexor.masque.ip.port.OffloadBuffer.FLAGS;
import static org.vexor.masque.ip.port.OffloadBuffer.GSO_SIZE;
import static org.vexor.masque.ip.port.OffloadBuffer.GSO_TYPE;
import static org.vexor.masque.ip.port.OffloadBuffer.NEEDS_CHECKSUM;
import static org.vexor.masque.ip.port.OffloadBuffer.PACKET;
import static org.vexor.masque.ip.port.OffloadBuffer.PSH;
import static org.vexor.masque.ip.port.OffloadBuffer.TCP_CHECKSUM;
import static org.vexor.masque.ip.port.OffloadBuffer.TCP_FLAGS;
import static org.vexor.masque.ip.port.OffloadBuffer.TCP_SEQUENCE;

import io.netty.buffer.ByteBuf;
import org.vexor.masque.ip.packet.IpHeader;
import org.vexor.packet.xdp.header.InternetChecksum;

/// Does the work that the kernel has offloaded to a TUN interface: it completes checksums, and
/// splits a large TCP packet into segments. Not thread-safe.
final class Segmenter {
  private final OffloadBuffer buffer;
  private final ByteBuf bytes;
  private final IpHeader header = new IpHeader();
  private byte[] headers = {};

  Segmenter(OffloadBuffer buffer) {
    this.buffer = buffer;
    bytes = buffer.bytes;
  }

  /// Passes the packets in the buffer's first `end` bytes to `receiver`, and returns their number.
  int split(int end, IpPort.Receiver receiver) {
    bytes.setIndex(PACKET, end);
    if (bytes.getByte(GSO_TYPE) != 0 && header.read(bytes)) {
      return splitTcp(end, receiver);
    }
    if ((bytes.getByte(FLAGS) & NEEDS_CHECKSUM) != 0) {
      // The field holds the sum of the pseudo-header. In UDP, 0 would mean that there is no
      // checksum.
      int start = PACKET + bytes.getUnsignedShortLE(CHECKSUM_START);
      int sum = InternetChecksum.fold(buffer.sum(start, end - start));
      bytes.setShort(start + bytes.getUnsignedShortLE(CHECKSUM_OFFSET), sum == 0xffff ? sum : ~sum);
    }
    receiver.packet(bytes);
    return 1;
  }

  /// The headers of each segment overwrite the end of the previous one, so no payload is copied.
  private int splitTcp(int end, IpPort.Receiver receiver) {
    int ipBytes = header.payloadOffset();
    int headerBytes = ipBytes + OffloadBuffer.tcpHeaderBytes(bytes, PACKET + ipBytes);
    int payloadBytes = bytes.getUnsignedShortLE(GSO_SIZE);
    if (headers.length < headerBytes) {
      headers = new byte[headerBytes];
    }
    bytes.setShort(PACKET + ipBytes + TCP_CHECKSUM, 0).getBytes(PACKET, headers, 0, headerBytes);
    int count = 0;
    for (int ip = PACKET; ip + headerBytes < end; ip += payloadBytes) {
      int length = Math.min(headerBytes + payloadBytes, end - ip);
      int tcp = ip + ipBytes;
      bytes.setBytes(ip, headers, 0, headerBytes);
      if (header.isIpv4()) {
        bytes.setShort(ip + 4, bytes.getShort(ip + 4) + count); // the identification
      }
      buffer.setLength(ip, length);
      bytes.setInt(tcp + TCP_SEQUENCE, bytes.getInt(tcp + TCP_SEQUENCE) + count * payloadBytes);
      if (ip + length < end) {
        bytes.setByte(tcp + TCP_FLAGS, bytes.getByte(tcp + TCP_FLAGS) & ~(FIN | PSH));
      }
      long sum = buffer.pseudoHeaderSum(ip, length - ipBytes) + buffer.sum(tcp, length - ipBytes);
      bytes.setShort(tcp + TCP_CHECKSUM, ~InternetChecksum.fold(sum));
      receiver.packet(bytes.setIndex(ip, ip + length));
      count++;
    }
    return count;
  }
}
