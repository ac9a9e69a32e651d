package org.vexor.packet.connected;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;

/// Buffers the outgoing datagrams of all connected sockets of an engine. Each datagram occupies a
/// slot, and the slots of one socket form a linked list. The whole buffer is cleared after each
/// flush.
final class Staging {
  /// Marks the end of a list of slots.
  static final int NONE = -1;

  /// The maximum number of buffered datagrams.
  private static final int MAX_SLOTS = 1024;

  /// The size of the memory for payloads. It fits [#MAX_SLOTS] MTU-sized datagrams, or 32 datagrams
  /// of the maximum size.
  private static final int AREA_BYTES = 2 << 20;

  private static final int CACHE_LINE_BYTES = 64;

  /// The memory for payloads.
  private final MemorySegment area = Arena.ofAuto().allocate(AREA_BYTES, CACHE_LINE_BYTES);

  private final ByteBuffer areaBuffer = area.asByteBuffer();

  /// The offset of each slot's payload in [#area].
  private final int[] offsets = new int[MAX_SLOTS];

  private final int[] lengths = new int[MAX_SLOTS];

  /// For each slot, the slot of the same socket's next datagram, or [#NONE].
  private final int[] nextSlots = new int[MAX_SLOTS];

  private int slotCount;
  private int usedBytes;

  boolean hasRoom(int length) {
    return slotCount < MAX_SLOTS && usedBytes + length <= AREA_BYTES;
  }

  /// Copies a datagram and appends it to the socket's list, whose first and last slots are
  /// `socket.head` and `socket.tail`. Call [#hasRoom] first.
  void add(ConnectedSocket socket, ByteBuffer payload) {
    int length = payload.remaining();
    int slot = slotCount++;
    offsets[slot] = usedBytes;
    lengths[slot] = length;
    nextSlots[slot] = NONE;
    areaBuffer.put(usedBytes, payload, payload.position(), length);
    usedBytes += (length + CACHE_LINE_BYTES - 1) & -CACHE_LINE_BYTES;
    if (socket.tail == NONE) {
      socket.head = slot;
    } else {
      nextSlots[socket.tail] = slot;
    }
    socket.tail = slot;
  }

  MemorySegment area() {
    return area;
  }

  int offset(int slot) {
    return offsets[slot];
  }

  int length(int slot) {
    return lengths[slot];
  }

  int next(int slot) {
    return nextSlots[slot];
  }

  boolean isEmpty() {
    return slotCount == 0;
  }

  void clear() {
    slotCount = 0;
    usedBytes = 0;
  }
}
