package org.vexor.linux.socket;

import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_LONG_UNALIGNED;

import java.lang.foreign.MemorySegment;

/// Reads the control messages of a received datagram (cmsg(3)), which occupy `bytes` at `offset`.
public final class ControlMessages {
  private static final int HEADER_BYTES = MessageTable.CMSG_HEADER_BYTES;

  private ControlMessages() {}

  /// Returns the offset of the data of the control message for `option`, or -1.
  static long find(
      MemorySegment memory, long offset, int bytes, SocketOption option, int dataBytes) {
    long at = offset;
    long end = offset + bytes;
    while (end - at >= HEADER_BYTES) {
      long length = memory.get(JAVA_LONG_UNALIGNED, at);
      if (length < HEADER_BYTES || length > end - at) {
        return -1;
      }
      if (memory.get(JAVA_INT_UNALIGNED, at + 8) == option.level()
          && memory.get(JAVA_INT_UNALIGNED, at + 12) == option.number()
          && length >= HEADER_BYTES + dataBytes) {
        return at + HEADER_BYTES;
      }
      at += (length + 7) & ~7L;
    }
    return -1;
  }

  /// Returns the socket's unsigned 32-bit drop counter (SO_RXQ_OVFL), or -1 if it is absent.
  public static long dropped(MemorySegment memory, long offset, int bytes) {
    long at = find(memory, offset, bytes, SocketOption.SO_RXQ_OVFL, 4);
    return at < 0 ? -1 : Integer.toUnsignedLong(memory.get(JAVA_INT_UNALIGNED, at));
  }

  /// Returns the receive time (SO_TIMESTAMPNS) in nanoseconds since the Unix epoch, or 0 if it is
  /// absent.
  public static long timestampNs(MemorySegment memory, long offset, int bytes) {
    long at = find(memory, offset, bytes, SocketOption.SO_TIMESTAMPNS, 16);
    return at < 0
        ? 0
        : memory.get(JAVA_LONG_UNALIGNED, at) * 1_000_000_000
            + memory.get(JAVA_LONG_UNALIGNED, at + 8);
  }
}
