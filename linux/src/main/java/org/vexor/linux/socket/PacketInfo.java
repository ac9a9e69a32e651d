package org.vexor.linux.socket;

import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_LONG_UNALIGNED;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/// A reusable parser for the IP_PKTINFO and IPV6_PKTINFO control messages, which carry a received
/// datagram's destination address (linux/in.h, linux/ipv6.h). Does not allocate. Not thread-safe.
public final class PacketInfo {
  private static final int HEADER_BYTES = 16;
  private static final int INFO4_BYTES = 12;
  private static final int INFO6_BYTES = 20;
  private static final ValueLayout.OfInt INT = JAVA_INT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
  private static final ValueLayout.OfLong LONG =
      JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

  private long high;
  private long low;
  private int interfaceIndex;
  private boolean own;

  /// Parses a control buffer.
  ///
  /// @param bytes the length of the control data at `offset`
  /// @return whether it has packet info; if so, the accessors are valid until the next call
  public boolean read(MemorySegment controls, long offset, long bytes) {
    long at = offset;
    long end = offset + bytes;
    while (end - at >= HEADER_BYTES) {
      long length = controls.get(JAVA_LONG_UNALIGNED, at);
      if (length < HEADER_BYTES || length > end - at) {
        return false;
      }
      int level = controls.get(JAVA_INT_UNALIGNED, at + 8);
      int type = controls.get(JAVA_INT_UNALIGNED, at + 12);
      if (matches(SocketOption.IP_PKTINFO, level, type) && length >= HEADER_BYTES + INFO4_BYTES) {
        return read4(controls, at + HEADER_BYTES);
      }
      if (matches(SocketOption.IPV6_PKTINFO, level, type) && length >= HEADER_BYTES + INFO6_BYTES) {
        return read6(controls, at + HEADER_BYTES);
      }
      at += (length + 7) & ~7L;
    }
    return false;
  }

  private static boolean matches(SocketOption option, int level, int type) {
    return type == option.number() && level == option.level();
  }

  /// Parses an in_pktinfo: interface index, local address for replies, and header destination.
  private boolean read4(MemorySegment controls, long at) {
    int local = controls.get(INT, at + 4);
    int target = controls.get(INT, at + 8);
    interfaceIndex = controls.get(JAVA_INT_UNALIGNED, at);
    high = 0;
    low = SocketAddress.MAPPED_PREFIX | Integer.toUnsignedLong(target);
    own = local == target;
    return true;
  }

  private boolean read6(MemorySegment controls, long at) {
    high = controls.get(LONG, at);
    low = controls.get(LONG, at + 8);
    interfaceIndex = controls.get(JAVA_INT_UNALIGNED, at + 16);
    own = high >>> 56 != 0xff;
    return true;
  }

  /// Returns the upper half of the destination address.
  public long high() {
    return high;
  }

  /// Returns the lower half of the destination address.
  public long low() {
    return low;
  }

  /// Returns the index of the receiving interface.
  public int interfaceIndex() {
    return interfaceIndex;
  }

  /// Returns whether the destination is a local unicast address, and so can be the source of a
  /// reply.
  public boolean isOwn() {
    return own;
  }
}
