package org.vexor.packet.xdp.header;

import java.lang.foreign.MemorySegment;
import java.util.concurrent.ThreadLocalRandom;

/// Writes the Ethernet, IP and UDP headers, with checksums, in front of a payload. There is one
/// instance per source port. Does not allocate.
///
/// The TTL is 64. The UDP checksum is always computed, so that the receiver detects corruption by a
/// NIC or in memory.
public final class HeaderWriter {
  /// The space before each payload: enough for Ethernet, IPv6 and UDP headers, rounded up to a
  /// cache line.
  public static final int HEADROOM_BYTES = 64;

  private static final int IPV4_UDP_BYTES = Wire.IPV4_BYTES + Wire.UDP_BYTES;
  private static final int IPV6_UDP_BYTES = Wire.IPV6_BYTES + Wire.UDP_BYTES;

  /// Bytes 8 and 9 of the IPv4 header: TTL 64, protocol UDP.
  private static final long IPV4_FIXED_FIELDS = 0x4011L;

  private static final int DONT_FRAGMENT = 0x4000;

  /// Bytes 6 and 7 of the IPv6 header: next header UDP, hop limit 64.
  private static final long IPV6_FIXED_FIELDS = 0x1140L;

  /// The sum of the constant 16-bit words of the IPv4 header: version and IHL, and TTL and
  /// protocol.
  private static final long IPV4_FIXED_SUM = 0x4500 + IPV4_FIXED_FIELDS;

  private final int sourcePort;
  private final boolean hasFixedSource;
  private final long sourceHigh;
  private final long sourceLow;

  /// The partial Internet checksum of the fixed source address.
  private final long sourceSum;

  private int trafficClass;
  private boolean isUnfragmented;

  /// The next IPv4 ID. It starts at random, since the fragments of all ports share the ID space.
  private char identification = (char) ThreadLocalRandom.current().nextInt();

  /// Creates a writer for one source port.
  ///
  /// @param hasFixedSource true to use the source address that is given here, false to use the one
  ///   in each [FrameHeader]
  /// @param sourceHigh the upper 64 bits of the source address in IPv6 form, in which an IPv4
  ///   address is IPv4-mapped (`::ffff:a.b.c.d`)
  /// @param sourceLow the lower 64 bits of that address
  public HeaderWriter(boolean hasFixedSource, long sourceHigh, long sourceLow, int sourcePort) {
    this.hasFixedSource = hasFixedSource;
    this.sourceHigh = sourceHigh;
    this.sourceLow = sourceLow;
    this.sourcePort = sourcePort;
    sourceSum = InternetChecksum.ofAddress(sourceHigh, sourceLow);
  }

  /// Sets the DSCP and ECN byte of the IP header, which is initially 0.
  public void trafficClass(int value) {
    trafficClass = value & 0xff;
  }

  /// Sets whether IPv4 packets have the DF flag and an ID of 0 (RFC 6864). Initially they do not,
  /// so that a router with a smaller MTU fragments them.
  public void setUnfragmented(boolean unfragmented) {
    isUnfragmented = unfragmented;
  }

  public boolean isUnfragmented() {
    return isUnfragmented;
  }

  /// Returns the size of the IP and UDP headers.
  public static int headerBytes(boolean ipv4) {
    return ipv4 ? IPV4_UDP_BYTES : IPV6_UDP_BYTES;
  }

  /// Returns the size of the Ethernet, IP and UDP headers.
  public static int frameBytes(boolean ipv4) {
    return Wire.ETHERNET_BYTES + headerBytes(ipv4);
  }

  /// Writes the headers into the [#frameBytes] bytes that precede the payload.
  ///
  /// @param payloadOffset the offset of the payload, which must be at least [#HEADROOM_BYTES] into
  ///   its frame
  /// @param length the length of the payload
  public void write(
      MemorySegment memory, long payloadOffset, int length, FrameHeader header, int targetPort) {
    int udpLength = length + Wire.UDP_BYTES;
    // The UDP length counts twice: it is in both the pseudo-header and the UDP header.
    long sum =
        header.targetAddressSum
            + (hasFixedSource ? sourceSum : header.sourceAddressSum)
            + Wire.IPPROTO_UDP
            + 2L * udpLength
            + sourcePort
            + targetPort
            + InternetChecksum.of(memory, payloadOffset, length);
    int checksum = InternetChecksum.fold(sum) ^ 0xffff;
    // A zero would mean "no checksum"; 0xffff is equivalent in one's complement (RFC 768).
    checksum = checksum == 0 ? 0xffff : checksum;
    long ports = (long) sourcePort << 48 | (long) targetPort << 32;
    memory.set(Wire.LONG, payloadOffset - 8, ports | (long) udpLength << 16 | checksum);
    if (header.ipv4) {
      writeIpv4(memory, payloadOffset - IPV4_UDP_BYTES - Wire.ETHERNET_BYTES, udpLength, header);
    } else {
      writeIpv6(memory, payloadOffset - IPV6_UDP_BYTES - Wire.ETHERNET_BYTES, udpLength, header);
    }
  }

  /// Writes the Ethernet and IPv4 headers.
  private void writeIpv4(
      MemorySegment memory, long frameOffset, int udpLength, FrameHeader header) {
    int totalLength = udpLength + Wire.IPV4_BYTES;
    long source = (hasFixedSource ? sourceLow : header.sourceLow) & Wire.INT_MASK;
    long id = isUnfragmented ? 0 : identification++;
    long flags = isUnfragmented ? DONT_FRAGMENT : 0;
    long sum =
        IPV4_FIXED_SUM
            + id
            + flags
            + trafficClass
            + totalLength
            + header.targetAddressSum
            + (hasFixedSource ? sourceSum : header.sourceAddressSum);
    long checksum = InternetChecksum.fold(sum) ^ 0xffff;
    memory.set(Wire.LONG, frameOffset, header.bytes0To7);
    memory.set(Wire.LONG, frameOffset + 8, header.bytes8To15 | trafficClass);
    memory.set(
        Wire.LONG,
        frameOffset + 16,
        (long) totalLength << 48 | id << 32 | flags << 16 | IPV4_FIXED_FIELDS);
    memory.set(Wire.SHORT, frameOffset + 24, (short) checksum);
    memory.set(Wire.LONG, frameOffset + 26, source << 32 | (header.targetLow & Wire.INT_MASK));
  }

  /// Writes the Ethernet and IPv6 headers.
  private void writeIpv6(
      MemorySegment memory, long frameOffset, int udpLength, FrameHeader header) {
    long ipOffset = frameOffset + Wire.ETHERNET_BYTES;
    memory.set(Wire.LONG, frameOffset, header.bytes0To7);
    memory.set(Wire.LONG, frameOffset + 8, header.bytes8To15);
    memory.set(
        Wire.LONG,
        ipOffset,
        6L << 60 | (long) trafficClass << 52 | (long) udpLength << 16 | IPV6_FIXED_FIELDS);
    memory.set(Wire.LONG, ipOffset + 8, hasFixedSource ? sourceHigh : header.sourceHigh);
    memory.set(Wire.LONG, ipOffset + 16, hasFixedSource ? sourceLow : header.sourceLow);
    memory.set(Wire.LONG, ipOffset + 24, header.targetHigh);
    memory.set(Wire.LONG, ipOffset + 32, header.targetLow);
  }
}
