package org.vexor.linux.xdp.program;

import java.net.InetAddress;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;

/// A reference model of [XdpFilter], written from its specification rather than its bytecode.
final class XdpFilterModel {
  private static final BitSet NONE = new BitSet();

  private final Map<String, BitSet> ports = new HashMap<>();
  private final int maxFrameBytes;

  XdpFilterModel(int maxFrameBytes) {
    this.maxFrameBytes = maxFrameBytes;
  }

  /// Opens or closes an endpoint on the queue that the tests use.
  void set(InetAddress address, int port, boolean open) {
    ports
        .computeIfAbsent(HexFormat.of().formatHex(address.getAddress()), _ -> new BitSet())
        .set(port, open);
  }

  /// Returns whether the filter should redirect the frame.
  boolean redirects(byte[] frame, int length) {
    int network = 14;
    if (length < network || length > maxFrameBytes) {
      return false;
    }
    int type = u16(frame, 12);
    if (type == 0x8100) {
      network = 18;
      if (length < network) {
        return false;
      }
      type = u16(frame, 16);
    }
    return switch (type) {
      case 0x0800 -> redirectsV4(frame, network, length);
      case 0x86dd -> redirectsV6(frame, network, length);
      default -> false;
    };
  }

  private boolean redirectsV4(byte[] frame, int at, int length) {
    if (length < at + 20) {
      return false;
    }
    int version = (frame[at] & 0xff) / 16;
    int headerBytes = frame[at] % 16 * 4;
    boolean fragment = u16(frame, at + 6) % 0x4000 != 0;
    int udp = at + headerBytes;
    return version == 4
        && headerBytes >= 20
        && frame[at + 9] == 17
        && !fragment
        && length >= udp + 8
        && fits(frame, udp)
        && open(Arrays.copyOfRange(frame, at + 16, at + 20), u16(frame, udp + 2));
  }

  private boolean redirectsV6(byte[] frame, int at, int length) {
    return length >= at + 48
        && frame[at + 6] == 17
        && fits(frame, at + 40)
        && open(Arrays.copyOfRange(frame, at + 24, at + 40), u16(frame, at + 42));
  }

  /// Returns whether the UDP length fits in a frame behind the longest headers.
  private boolean fits(byte[] frame, int udp) {
    return 18 + 60 + u16(frame, udp + 4) <= maxFrameBytes;
  }

  private boolean open(byte[] address, int port) {
    String hex = HexFormat.of().formatHex(address);
    String mapped = "00000000000000000000ffff";
    String key = hex.startsWith(mapped) ? hex.substring(mapped.length()) : hex;
    return ports.getOrDefault(key, NONE).get(port);
  }

  private static int u16(byte[] frame, int at) {
    return ((frame[at] & 0xff) << 8) | (frame[at + 1] & 0xff);
  }
}
