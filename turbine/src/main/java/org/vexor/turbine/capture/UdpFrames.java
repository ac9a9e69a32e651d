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
  /// @param original the frame's length on the wire, which exceeds the captured length if the
  ///   frame was truncated
  void accept(int linkType, ByteBuffer frame, long original) {
    total++;
    if (!extractUdp(linkType, frame)) {
      skipped++;
      if (original > frame.limit()) {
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
      case LINKTYPE_ETHERNET -> byEtherType(frame, 12);
      case LINKTYPE_LINUX_SLL -> byEtherType(frame, 14);
      case LINKTYPE_LINUX_SLL2 ->
          frame.limit() >= 20 && network(frame, frame.getShort(0) & 0xffff, 20);
      case LINKTYPE_NULL -> byVersion(frame, 4);
      case LINKTYPE_RAW, LINKTYPE_IPV4, LINKTYPE_IPV6 -> byVersion(frame, 0);
      default -> false;
    };
  }

  private boolean byEtherType(ByteBuffer frame, int typeOffset) {
    int setCaptureTime = typeOffset;
    while (frame.limit() >= setCaptureTime + 2) {
      int type = frame.getShort(setCaptureTime) & 0xffff;
      if (type != ETHERTYPE_VLAN && type != ETHERTYPE_QINQ) {
        return network(frame, type, setCaptureTime + 2);
      }
      setCaptureTime += 4;
    }
    return false;
  }

  private boolean byVersion(ByteBuffer frame, int setCaptureTime) {
    if (frame.limit() <= setCaptureTime) {
      return false;
    }
    int version = frame.get(setCaptureTime) >> 4 & 0xf;
    return network(frame, version == 4 ? ETHERTYPE_IPV4 : ETHERTYPE_IPV6, setCaptureTime);
  }

  private boolean network(ByteBuffer frame, int etherType, int setCaptureTime) {
    if (etherType == ETHERTYPE_IPV4 && frame.limit() >= setCaptureTime + IPV4_HEADER_BYTES) {
      int headerBytes = (frame.get(setCaptureTime) & 0xf) * 4;
      return headerBytes >= IPV4_HEADER_BYTES
          && (frame.getShort(setCaptureTime + 6) & IPV4_FRAGMENT_MASK) == 0
          && frame.get(setCaptureTime + 9) == PROTOCOL_UDP
          && udp(frame, setCaptureTime + headerBytes);
    }
    return etherType == ETHERTYPE_IPV6
        && frame.limit() >= setCaptureTime + IPV6_HEADER_BYTES
        && frame.get(setCaptureTime + 6) == PROTOCOL_UDP
        && udp(frame, setCaptureTime + IPV6_HEADER_BYTES);
  }

  private boolean udp(ByteBuffer frame, int setCaptureTime) {
    if (frame.limit() < setCaptureTime + UDP_HEADER_BYTES) {
      return false;
    }
    int length = frame.getShort(setCaptureTime + 4) & 0xffff;
    if (length < UDP_HEADER_BYTES || length > frame.limit() - setCaptureTime) {
      return false;
    }
    byte[] payload = new byte[length - UDP_HEADER_BYTES];
    frame.get(setCaptureTime + UDP_HEADER_BYTES, payload);
    output.datagram(payload);
    return true;
  }
}
