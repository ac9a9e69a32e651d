package org.vexor.linux.netlink;

import java.util.Optional;

/// An entry of the ARP or NDP neighbour table (RTM_NEWNEIGH).
///
/// @param mac a big-endian 48-bit value, or -1 if unknown
/// @param state the NUD_ bits
public record Neighbour(int interfaceIndex, long high, long low, long mac, int state) {
  /// NUD_VALID: REACHABLE, STALE, DELAY, PROBE, NOARP or PERMANENT.
  private static final int USABLE = 0x02 | 0x04 | 0x08 | 0x10 | 0x40 | 0x80;

  private static final int NDA_DST = 1;
  private static final int NDA_LLADDR = 2;
  private static final int HEADER_BYTES = 12;

  /// Returns whether frames may be sent to this entry's MAC address.
  public boolean isUsable() {
    return (state & USABLE) != 0 && mac != -1;
  }

  /// Parses an ndmsg (index at 4, state at 8) and its attributes; empty if it is malformed.
  static Optional<Neighbour> parse(Bytes body) {
    if (body.length() < HEADER_BYTES) {
      return Optional.empty();
    }
    Bytes attributes = body.after(HEADER_BYTES);
    long mac = attributes.attribute(NDA_LLADDR).map(Bytes::mac).orElse(-1L);
    return attributes
        .attribute(NDA_DST)
        .filter(Bytes::isAddress)
        .map(b -> new Neighbour(body.s32(4), b.addressHigh(), b.addressLow(), mac, body.u16(8)));
  }
}
