package org.vexor.packet.xdp.header;

import java.lang.foreign.MemorySegment;

/// Parses the frames of a batch that have the common headers: Ethernet without a tag, IPv4 without
/// options, and a UDP datagram that fills the IP packet. It accepts only frames that `FrameParser`
/// accepts, and leaves all others to it. It does not verify UDP checksums. Not thread-safe.
public final class CommonHeaders {
  /// The offset of the payload in a frame.
  public static final int BYTES = Wire.ETHERNET_BYTES + Wire.IPV4_BYTES + Wire.UDP_BYTES;

  // Bytes 10 to 17 of a frame: the EtherType, the version and IHL, and the total length.
  private static final long TYPE_MASK = 0xffff_ff00_ffffL;
  private static final long IPV4_WITHOUT_OPTIONS = (long) Wire.ETH_P_IP << 32 | 0x45 << 24;

  // Bytes 18 to 25: the MF flag and the fragment offset, and the protocol.
  private static final long PROTOCOL_MASK = 0x3fff_00ff_0000L;
  private static final long UNFRAGMENTED_UDP = Wire.IPPROTO_UDP << 16;

  /// The source and destination address of each frame.
  private final long[] ipAddresses;

  /// The UDP header of each frame, or 0 if the frame was not accepted.
  private final long[] udpHeaders;

  public CommonHeaders(int maxFrames) {
    ipAddresses = new long[maxFrames];
    udpHeaders = new long[maxFrames];
  }

  /// Parses `count` frames, which are given by their offsets in `memory` and their lengths.
  public void parse(MemorySegment memory, long[] offsets, int[] lengths, int count) {
    for (int i = 0; i < count; i++) {
      if (lengths[i] < BYTES) {
        udpHeaders[i] = 0;
        continue;
      }
      long type = memory.get(Wire.LONG, offsets[i] + 10);
      long protocol = memory.get(Wire.LONG, offsets[i] + 18);
      long addresses = memory.get(Wire.LONG, offsets[i] + 26);
      long udp = memory.get(Wire.LONG, offsets[i] + 34);
      int udpBytes = (int) udp >>> 16;
      long sum = (type & Wire.INT_MASK) + halves(protocol) + halves(addresses);
      boolean isValid =
          (type & TYPE_MASK) == IPV4_WITHOUT_OPTIONS + Wire.IPV4_BYTES + udpBytes
              && (protocol & PROTOCOL_MASK) == UNFRAGMENTED_UDP
              && InternetChecksum.fold(sum) == 0xffff
              && udpBytes >= Wire.UDP_BYTES
              && udpBytes - Wire.UDP_BYTES <= lengths[i] - BYTES;
      ipAddresses[i] = addresses;
      udpHeaders[i] = isValid ? udp : 0;
    }
  }

  private static long halves(long value) {
    return (value >>> 32) + (value & Wire.INT_MASK);
  }

  /// Returns whether a frame was accepted. The other accessors are defined only for such a frame.
  public boolean isValid(int index) {
    return udpHeaders[index] != 0;
  }

  /// Returns the lower 64 bits of the IPv4-mapped source address.
  public long sourceLow(int index) {
    return Wire.IPV4_MAPPED_PREFIX | ipAddresses[index] >>> 32;
  }

  public long targetLow(int index) {
    return Wire.IPV4_MAPPED_PREFIX | (ipAddresses[index] & Wire.INT_MASK);
  }

  public int sourcePort(int index) {
    return (int) (udpHeaders[index] >>> 48);
  }

  public int targetPort(int index) {
    return (int) (udpHeaders[index] >>> 32) & 0xffff;
  }

  public boolean hasUdpChecksum(int index) {
    return (short) udpHeaders[index] != 0;
  }

  public int payloadBytes(int index) {
    return ((int) udpHeaders[index] >>> 16) - Wire.UDP_BYTES;
  }
}
