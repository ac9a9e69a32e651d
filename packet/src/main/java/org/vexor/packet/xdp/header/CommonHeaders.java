package org.vexor.packet.xdp.header;

import java.lang.foreign.MemorySegment;

/// Parses a frame that has the common headers: Ethernet without a tag, IPv4 without options, and a
/// UDP datagram that fills the IP packet. It accepts only frames that `FrameParser` accepts, and
/// leaves all others to it. It does not verify UDP checksums. The headers are returned as two
/// `long`s, which stay in registers.
public final class CommonHeaders {
  /// The offset of the payload in a frame.
  public static final int BYTES = Wire.ETHERNET_BYTES + Wire.IPV4_BYTES + Wire.UDP_BYTES;

  // Bytes 10 to 17 of a frame: the EtherType, the version and IHL, and the total length.
  private static final long TYPE_MASK = 0xffff_ff00_ffffL;
  private static final long IPV4_WITHOUT_OPTIONS = (long) Wire.ETH_P_IP << 32 | 0x45 << 24;

  // Bytes 18 to 25: the MF flag and the fragment offset, and the protocol.
  private static final long PROTOCOL_MASK = 0x3fff_00ff_0000L;
  private static final long UNFRAGMENTED_UDP = Wire.IPPROTO_UDP << 16;

  /// Returned by [#udpHeader] for a frame with other headers. Its destination port is 0.
  public static final long UNCOMMON = 0;

  private CommonHeaders() {}

  /// Returns the source and destination address of the frame at `offset`. `memory` must extend for
  /// [#BYTES] from there, even if the frame is shorter.
  public static long addresses(MemorySegment memory, long offset) {
    return memory.get(Wire.LONG, offset + 26);
  }

  /// Returns the UDP header of the frame at `offset`, or [#UNCOMMON].
  ///
  /// @param addresses the frame's [#addresses]
  public static long udpHeader(MemorySegment memory, long offset, int length, long addresses) {
    long type = memory.get(Wire.LONG, offset + 10);
    long protocol = memory.get(Wire.LONG, offset + 18);
    long udp = memory.get(Wire.LONG, offset + 34);
    int udpBytes = (int) udp >>> 16;
    long sum = (type & Wire.INT_MASK) + halves(protocol) + halves(addresses);
    boolean isValid =
        (type & TYPE_MASK) == IPV4_WITHOUT_OPTIONS + Wire.IPV4_BYTES + udpBytes
            && (protocol & PROTOCOL_MASK) == UNFRAGMENTED_UDP
            && InternetChecksum.fold(sum) == 0xffff
            && udpBytes >= Wire.UDP_BYTES
            && udpBytes - Wire.UDP_BYTES <= length - BYTES;
    return isValid ? udp : UNCOMMON;
  }

  private static long halves(long value) {
    return (value >>> 32) + (value & Wire.INT_MASK);
  }

  /// Returns the lower 64 bits of the IPv4-mapped source address.
  public static long sourceLow(long addresses) {
    return Wire.IPV4_MAPPED_PREFIX | addresses >>> 32;
  }

  public static long targetLow(long addresses) {
    return Wire.IPV4_MAPPED_PREFIX | (addresses & Wire.INT_MASK);
  }

  public static int sourcePort(long udpHeader) {
    return (int) (udpHeader >>> 48);
  }

  public static int targetPort(long udpHeader) {
    return (int) (udpHeader >>> 32) & 0xffff;
  }

  public static boolean hasUdpChecksum(long udpHeader) {
    return (short) udpHeader != 0;
  }

  public static int payloadBytes(long udpHeader) {
    return ((int) udpHeader >>> 16) - Wire.UDP_BYTES;
  }
}
