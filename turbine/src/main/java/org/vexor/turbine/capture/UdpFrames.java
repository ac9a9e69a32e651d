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

  /// The MF flag and the fragment offset, which are all zero unless the packet is a fragment.
  private static final int IPV4_FRAGMENT_MASK = 0x3fff;

  private final JoinedShreds output;
  private int taken;
  private int skipped;
  private int cut;

  UdpFrames(DatagramSink sink) {
    output = new JoinedShreds(sink);
  }

  /// Sets the capture time of the following frames, in nanoseconds since the Unix epoch.
  void at(long sinceEpochNs) {
    output.captured(sinceEpochNs);
  }

  /// Processes a frame whose length on the wire was `original`.
  void take(int linkType, ByteBuffer frame, long original) {
    taken++;
    if (!takeUdp(linkType, frame)) {
      skipped++;
      if (original > frame.limit()) {
        cut++;
      }
    }
  }

  /// Returns the number of frames processed.
  int taken() {
    return taken;
  }

  /// Returns the number of frames without a complete UDP datagram.
  int skipped() {
    return skipped;
  }

  /// Returns the number of skipped frames that the snapshot length had truncated.
  int cut() {
    return cut;
  }

  private boolean takeUdp(int linkType, ByteBuffer frame) {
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
    int at = typeOffset;
    while (frame.limit() >= at + 2) {
      int type = frame.getShort(at) & 0xffff;
      if (type != ETHERTYPE_VLAN && type != ETHERTYPE_QINQ) {
        return network(frame, type, at + 2);
      }
      at += 4;
    }
    return false;
  }

  private boolean byVersion(ByteBuffer frame, int at) {
    if (frame.limit() <= at) {
      return false;
    }
    int version = frame.get(at) >> 4 & 0xf;
    return network(frame, version == 4 ? ETHERTYPE_IPV4 : ETHERTYPE_IPV6, at);
  }

  private boolean network(ByteBuffer frame, int etherType, int at) {
    if (etherType == ETHERTYPE_IPV4 && frame.limit() >= at + IPV4_HEADER_BYTES) {
      int headerBytes = (frame.get(at) & 0xf) * 4;
      return headerBytes >= IPV4_HEADER_BYTES
          && (frame.getShort(at + 6) & IPV4_FRAGMENT_MASK) == 0
          && frame.get(at + 9) == PROTOCOL_UDP
          && udp(frame, at + headerBytes);
    }
    return etherType == ETHERTYPE_IPV6
        && frame.limit() >= at + IPV6_HEADER_BYTES
        && frame.get(at + 6) == PROTOCOL_UDP
        && udp(frame, at + IPV6_HEADER_BYTES);
  }

  private boolean udp(ByteBuffer frame, int at) {
    if (frame.limit() < at + UDP_HEADER_BYTES) {
      return false;
    }
    int length = frame.getShort(at + 4) & 0xffff;
    if (length < UDP_HEADER_BYTES || length > frame.limit() - at) {
      return false;
    }
    byte[] payload = new byte[length - UDP_HEADER_BYTES];
    frame.get(at + UDP_HEADER_BYTES, payload);
    output.datagram(payload);
    return true;
  }
}
