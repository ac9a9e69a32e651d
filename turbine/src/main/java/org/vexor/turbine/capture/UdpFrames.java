package org.vexor.turbine.capture;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Extracts UDP datagrams from captured frames, and counts the frames without one by reason.
/// Supports Ethernet with VLAN tags, Linux cooked captures, BSD loopback and raw IP, and one level
/// of IP in GRE (RFC 2784 and 2890).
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
  private static final int PROTOCOL_IPV6_FRAGMENT = 44;
  private static final int PROTOCOL_GRE = 47;
  private static final int UDP_HEADER_BYTES = 8;
  private static final int IPV4_HEADER_BYTES = 20;
  private static final int IPV6_HEADER_BYTES = 40;

  /// Selects the More Fragments flag and the fragment offset of an IPv4 header. Both are zero
  /// unless the packet is a fragment.
  private static final int IPV4_FRAGMENT_MASK = 0x3fff;

  /// The GRE flags that each add a field of four bytes: checksum, key and sequence number.
  private static final int GRE_FIELD_FLAGS = 0xb000;

  private static final String MALFORMED = "malformed";
  private static final String TRUNCATED =
      "truncated by the snapshot length; capture with: tcpdump -s 0";
  private static final String NOT_UDP = "not UDP";
  private static final String FRAGMENT = "IP fragments, which are not reassembled";
  private static final String UNSUPPORTED_GRE =
      "GRE without a plain IP packet; capture on the tunnel's interface";

  private final CoalescedShredSplitter output;
  private final Map<String, Integer> skippedByReason = new TreeMap<>();
  private int total;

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
    String reason = extractUdp(linkType, frame);
    if (reason != null) {
      boolean isTruncated = reason.equals(MALFORMED) && originalLength > frame.limit();
      skippedByReason.merge(isTruncated ? TRUNCATED : reason, 1, Integer::sum);
    }
  }

  /// Counts a record whose frame cannot be located.
  void skipMalformed() {
    total++;
    skippedByReason.merge(MALFORMED, 1, Integer::sum);
  }

  /// Returns the number of frames processed.
  int total() {
    return total;
  }

  /// Returns the number of frames without a complete UDP datagram.
  int skipped() {
    return skippedByReason.values().stream().mapToInt(Integer::intValue).sum();
  }

  /// Returns the number of skipped frames that the snapshot length had truncated.
  int truncated() {
    return skippedByReason.getOrDefault(TRUNCATED, 0);
  }

  /// Passes `sink` a warning for each reason for which frames were skipped.
  void reportSkipped(DatagramSink sink) {
    skippedByReason.forEach(
        (reason, count) ->
            sink.warning("skipped " + count + " of " + total + " frames: " + reason));
  }

  /// Returns why the frame is skipped, or null if its datagram was passed on, as do the methods
  /// below.
  private @Nullable String extractUdp(int linkType, ByteBuffer frame) {
    // The numbers are the offsets of the EtherType, or of the IP header, in each kind of frame.
    return switch (linkType) {
      case LINKTYPE_ETHERNET -> extractByEtherType(frame, 12);
      case LINKTYPE_LINUX_SLL -> extractByEtherType(frame, 14);
      case LINKTYPE_LINUX_SLL2 ->
          frame.limit() < 20 ? MALFORMED : extractFromIp(frame, frame.getChar(0), 20, false);
      case LINKTYPE_NULL -> extractByIpVersion(frame, 4);
      case LINKTYPE_RAW, LINKTYPE_IPV4, LINKTYPE_IPV6 -> extractByIpVersion(frame, 0);
      default -> "link type " + linkType + " is not supported; capture on a network interface";
    };
  }

  private @Nullable String extractByEtherType(ByteBuffer frame, int typeOffset) {
    int offset = typeOffset;
    while (frame.limit() >= offset + 2) {
      int type = frame.getChar(offset);
      if (type != ETHERTYPE_VLAN && type != ETHERTYPE_QINQ) {
        return extractFromIp(frame, type, offset + 2, false);
      }
      offset += 4;
    }
    return MALFORMED;
  }

  private @Nullable String extractByIpVersion(ByteBuffer frame, int offset) {
    if (frame.limit() <= offset) {
      return MALFORMED;
    }
    int version = frame.get(offset) >> 4 & 0xf;
    return extractFromIp(frame, version == 4 ? ETHERTYPE_IPV4 : ETHERTYPE_IPV6, offset, false);
  }

  private @Nullable String extractFromIp(
      ByteBuffer frame, int etherType, int offset, boolean isInGre) {
    boolean isIpv4 = etherType == ETHERTYPE_IPV4;
    if (!isIpv4 && etherType != ETHERTYPE_IPV6) {
      return isInGre ? UNSUPPORTED_GRE : NOT_UDP;
    }
    if (frame.limit() < offset + IPV4_HEADER_BYTES) {
      return MALFORMED;
    }
    int headerBytes = isIpv4 ? (frame.get(offset) & 0xf) * 4 : IPV6_HEADER_BYTES;
    if (headerBytes < IPV4_HEADER_BYTES) {
      return MALFORMED;
    }
    if (isIpv4 && (frame.getShort(offset + 6) & IPV4_FRAGMENT_MASK) != 0) {
      return FRAGMENT;
    }
    return switch ((int) frame.get(offset + (isIpv4 ? 9 : 6))) {
      case PROTOCOL_UDP -> extractPayload(frame, offset + headerBytes);
      case PROTOCOL_GRE -> isInGre ? UNSUPPORTED_GRE : extractFromGre(frame, offset + headerBytes);
      case PROTOCOL_IPV6_FRAGMENT -> FRAGMENT;
      default -> NOT_UDP;
    };
  }

  private @Nullable String extractFromGre(ByteBuffer frame, int offset) {
    if (frame.limit() < offset + 4) {
      return MALFORMED;
    }
    int flags = frame.getChar(offset);
    int headerBytes = 4 + 4 * Integer.bitCount(flags);
    return (flags & ~GRE_FIELD_FLAGS) != 0
        ? UNSUPPORTED_GRE
        : extractFromIp(frame, frame.getChar(offset + 2), offset + headerBytes, true);
  }

  private @Nullable String extractPayload(ByteBuffer frame, int offset) {
    if (frame.limit() < offset + UDP_HEADER_BYTES) {
      return MALFORMED;
    }
    int length = frame.getChar(offset + 4);
    if (length < UDP_HEADER_BYTES || length > frame.limit() - offset) {
      return MALFORMED;
    }
    byte[] payload = new byte[length - UDP_HEADER_BYTES];
    frame.get(offset + UDP_HEADER_BYTES, payload);
    output.datagram(payload);
    return null;
  }
}
