package org.vexor.packet.xdp.header;

/// A precomputed template of the headers for one destination, for [HeaderWriter]. Reusable. Not
/// thread-safe.
public final class FrameHeader {
  boolean ipv4;
  long targetHigh;
  long targetLow;
  long sourceHigh;
  long sourceLow;

  /// The first 16 bytes of the frame: the Ethernet header and the start of the IP header.
  long first;

  long second;
  long targetSum;
  long sourceSum;

  /// Sets the destination. The addresses have the same family and are encoded as in
  /// [org.vexor.packet.Endpoint]; MAC addresses use the low 48 bits.
  ///
  /// @param newSourceHigh the upper half of the source address for wildcard ports
  public void set(
      long toMac,
      long fromMac,
      long newTargetHigh,
      long newTargetLow,
      long newSourceHigh,
      long newSourceLow) {
    ipv4 = newTargetHigh == 0 && newTargetLow >>> 32 == 0xffff;
    targetHigh = newTargetHigh;
    targetLow = newTargetLow;
    sourceHigh = newSourceHigh;
    sourceLow = newSourceLow;
    first = toMac << 16 | fromMac >>> 32;
    // EtherType, then version 4, IHL 5 and TOS 0. For IPv6, the last two bytes are overwritten
    // later.
    second = fromMac << 32 | (ipv4 ? 0x0800_4500L : 0x86dd_6000L);
    targetSum = InternetChecksum.ofAddress(ipv4, targetHigh, targetLow);
    sourceSum = InternetChecksum.ofAddress(ipv4, sourceHigh, sourceLow);
  }

  public boolean isIpv4() {
    return ipv4;
  }
}
