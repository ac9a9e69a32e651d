package org.vexor.linux.socket;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;

/// A preallocated array of mmsghdr, each linked to its own address, iovec and control buffer.
///
/// The 64-bit layouts are from linux/socket.h:
///
/// - mmsghdr, 64 bytes: name 0, namelen 8, iov 16, iovlen 24, control 32, controllen 40, flags 48,
///   len 56
/// - iovec, 16 bytes: base 0, length 8
/// - cmsghdr, 16 bytes: length 0, level 8, type 12, then data padded to 8
final class MessageTable {
  static final int HEADER_BYTES = 64;
  static final int NAME_LENGTH = 8;
  static final int VECTORS = 16;
  static final int VECTOR_COUNT = 24;
  static final int CONTROL = 32;
  static final int CONTROL_LENGTH = 40;
  static final int FLAGS = 48;
  static final int LENGTH = 56;
  static final int NAME_BYTES = 32;
  static final int IOVEC_BYTES = 16;
  static final int CMSG_HEADER_BYTES = 16;

  final MemorySegment headers;
  final MemorySegment names;
  final MemorySegment vectors;
  final MemorySegment controls;
  final int capacity;
  final int controlBytes;

  MessageTable(Arena arena, int capacity, int controlBytes) {
    if (capacity < 1 || capacity > 1024) {
      // UIO_MAXIOV, the kernel's limit per call.
      throw new IllegalArgumentException("a batch holds 1..1024 messages, not " + capacity);
    }
    this.capacity = capacity;
    this.controlBytes = controlBytes;
    headers = arena.allocate((long) capacity * HEADER_BYTES, 64);
    names = arena.allocate((long) capacity * NAME_BYTES, 8);
    vectors = arena.allocate((long) capacity * IOVEC_BYTES, 8);
    controls = arena.allocate((long) capacity * controlBytes, 8);
    for (int i = 0; i < capacity; i++) {
      long header = header(i);
      headers.set(JAVA_LONG, header, names.address() + name(i));
      headers.set(JAVA_LONG, header + VECTORS, vectors.address() + vector(i));
      headers.set(JAVA_LONG, header + VECTOR_COUNT, 1);
      headers.set(JAVA_LONG, header + CONTROL, controls.address() + control(i));
    }
  }

  static long header(int i) {
    return (long) i * HEADER_BYTES;
  }

  static long name(int i) {
    return (long) i * NAME_BYTES;
  }

  static long vector(int i) {
    return (long) i * IOVEC_BYTES;
  }

  long control(int i) {
    return (long) i * controlBytes;
  }

  /// Returns the offset in `controls` of the data of message `i`'s control message for `option`, or
  /// -1.
  long findControl(int i, SocketOption option, int dataBytes) {
    return ControlMessages.find(controls, control(i), receivedControlBytes(i), option, dataBytes);
  }

  /// Returns the length of the control messages that were received with message `i`.
  int receivedControlBytes(int i) {
    return Math.clamp(headers.get(JAVA_LONG, header(i) + CONTROL_LENGTH), 0, controlBytes);
  }
}
