package org.vexor.turbine.capture;

import java.nio.ByteBuffer;

/// Extracts UDP datagrams from captured frames, and counts the frames without one. Supports
/// Ethernet with VLAN tags, Linux cooked captures, BSD loopback and raw IP. Fragments are skipped.
final class UdpFrames {
  private static final int LINKTYPE_NULL = 0;
  private static final int LINKTYPE_ETHERNET = 1;
  private static final int LINKTYPE_RAW = 101;
  private static final int LINKTYPE_LINUX_SLL = 113;
  private static final int LINKTYPE_IPV4 = 228;
  private static final int LINKTYPE_IPV6 = 229;
  private static final int LINKTYPE_LINUX_SLL2 = 276;

  private static final int ETHERTYPE_IPV4 = 0x0800;
  private static final int ETHERTYPE_IPV6 = 0x86dd;
  private static final int ETHERTYPE_VLAN = 0x8100;
  private static final int ETHERTYPE_QINQ = 0x88a8;
  private static final int PROTOCOL_UDP = 17;
  private static final int UDP_HEADER_BYTES = 8;
  private static final int IPV4_HEADER_BYTES = 20;
  private static final int IPV6_HEADER_BYTES = 40;

  /// Selects the More Fragments flag and the fragment offset of an IPv4 header. Both are zero
  /// unless the packet is a fragment.
  private static final int IPV4_FRAGMENT_MASK = 0x3fff;

  private final CoalescedShredSplitter output;
  private int total;
  private int skipped;
  private int truncated;

  UdpFrames(DatagramSink sink) {
    output = new CoalescedShredSplitter(sink);
  }

  /// Sets the capture time of the following frames, in nanoseconds since the Unix epoch.
  void setCaptureTime(long sinceEpochNs) {
    output.captured(sinceEpochNs);
  }

  /// Passes the frame's UDP datagram to the sink, or counts the frame as skipped.
  ///
  /// @param originalLength the frame's length on the wire, which exceeds the captured length if the
  ///   frame was truncated
  void accept(int linkType, ByteBuffer frame, long originalLength) {
    total++;
    if (!extractUdp(linkType, frame)) {
      skipped++;
      if (originalLength > frame.limit()) {
        truncated++;
      }
    }
  }

  /// Returns the number of frames processed.
  int total() {
    return total;
  }

  /// Returns the number of frames without a complete UDP datagram.
  int skipped() {
    return skipped;
  }

  /// Returns the number of skipped frames that the snapshot length had truncated.
  int truncated() {
    return truncated;
  }

  private boolean extractUdp(int linkType, ByteBuffer frame) {
    // The numbers are the offsets of the EtherType, or of the IP header, in each kind of frame.
    return switch (linkType) {
      case LINKTYPE_ETHERNET -> extractByEtherType(frame, 12);
      case LINKTYPE_LINUX_SLL -> extractByEtherType(frame, 14);
      case LINKTYPE_LINUX_SLL2 ->
          frame.limit() >= 20 && extractFromIp(frame, frame.getShort(0) & 0xffff, 20);
      case LINKTYPE_NULL -> extractByIpVersion(frame, 4);
      case LINKTYPE_RAW, LINKTYPE_IPV4, LINKTYPE_IPV6 -> extractByIpVersion(frame, 0);
      default -> false;
    };
  }

  private boolean extractByEtherType(ByteBuffer frame, int typeOffset) {
    int offset = typeOffset;
    while (frame.limit() >= offset + 2) {
      int type = frame.getShort(offset) & 0xffff;
      if (type != ETHERTYPE_VLAN && type != ETHERTYPE_QINQ) {
        return extractFromIp(frame, type, offset + 2);
      }
      offset += 4;
    }
    return false;
  }

  private boolean extractByIpVersion(ByteBuffer frame, int offset) {
    if (frame.limit() <= offset) {
      return false;
    }
    int version = frame.get(offset) >> 4 & 0xf;
    return extractFromIp(frame, version == 4 ? ETHERTYPE_IPV4 : ETHERTYPE_IPV6, offset);
  }

  private boolean extractFromIp(ByteBuffer frame, int etherType, int offset) {
    if (etherType == ETHERTYPE_IPV4 && frame.limit() >= offset + IPV4_HEADER_BYTES) {
      int headerBytes = (frame.get(offset) & 0xf) * 4;
      return headerBytes >= IPV4_HEADER_BYTES
          && (frame.getShort(offset + 6) & IPV4_FRAGMENT_MASK) == 0
          && frame.get(offset + 9) == PROTOCOL_UDP
          && extractPayload(frame, offset + headerBytes);
    }
    return etherType == ETHERTYPE_IPV6
        && frame.limit() >= offset + IPV6_HEADER_BYTES
        && frame.get(offset + 6) == PROTOCOL_UDP
        && extractPayload(frame, offset + IPV6_HEADER_BYTES);
  }

  private boolean extractPayload(ByteBuffer frame, int offset) {
    if (frame.limit() < offset + UDP_HEADER_BYTES) {
      return false;
    }
    int length = frame.getShort(offset + 4) & 0xffff;
    if (length < UDP_HEADER_BYTES || length > frame.limit() - offset) {
      return false;
    }
    byte[] payload = new byte[length - UDP_HEADER_BYTES];
    frame.get(offset + UDP_HEADER_BYTES, payload);
    output.datagram(payload);
    return true;
  }
}
