package org.vexor.packet.xdp.header;

/// A precomputed template of the Ethernet and IP headers for one destination (the target), which
/// [HeaderWriter] copies into each frame. Reusable. Not thread-safe.
///
/// Each IP address is stored as the upper (high) and lower (low) 64 bits of its IPv6 form, in which
/// an IPv4 address is IPv4-mapped (`::ffff:a.b.c.d`).
public final class FrameHeader {
  boolean ipv4;
  long targetHigh;
  long targetLow;
  long sourceHigh;
  long sourceLow;

  /// Bytes 0 to 7 of the frame: the destination MAC address and the start of the source MAC
  /// address.
  long bytes0To7;

  /// Bytes 8 to 15 of the frame: the rest of the Ethernet header and the start of the IP header.
  long bytes8To15;

  /// The partial Internet checksum of the destination address.
  long targetAddressSum;

  /// The partial Internet checksum of the source address.
  long sourceAddressSum;

  /// Sets the addresses. The IP addresses have the same family, and each is given as its upper and
  /// lower 64 bits. MAC addresses use the low 48 bits.
  ///
  /// @param newSourceHigh the upper half of the source address, which is used if the port is bound
  ///   to the wildcard address
  public void set(
      long targetMac,
      long sourceMac,
      long newTargetHigh,
      long newTargetLow,
      long newSourceHigh,
      long newSourceLow) {
    ipv4 = newTargetHigh == 0 && newTargetLow >>> 32 == 0xffff;
    targetHigh = newTargetHigh;
    targetLow = newTargetLow;
    sourceHigh = newSourceHigh;
    sourceLow = newSourceLow;
    bytes0To7 = targetMac << 16 | sourceMac >>> 32;
    // These bytes hold the rest of the source MAC address, the EtherType and the first two bytes of
    // the IP header. For IPv4 those two are version 4, IHL 5 and TOS 0. For IPv6, HeaderWriter
    // overwrites them.
    bytes8To15 = sourceMac << 32 | (ipv4 ? 0x0800_4500L : 0x86dd_6000L);
    targetAddressSum = InternetChecksum.ofAddress(targetHigh, targetLow);
    sourceAddressSum = InternetChecksum.ofAddress(sourceHigh, sourceLow);
  }

  public boolean isIpv4() {
    return ipv4;
  }
}
