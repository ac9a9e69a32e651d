package org.vexor.packet.xdp;

import org.vexor.packet.DropReason;
import org.vexor.packet.PacketPort;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.xdp.device.PacketMemory;
import org.vexor.packet.xdp.header.HeaderWriter;

/// A port's FIFO queue of outgoing datagrams. Each is stored in a transmit frame of the UMEM, the
/// packet memory that is shared with the kernel. Not thread-safe.
///
/// A frame is taken from the pool on reservation. When its datagram is dequeued, the frame goes to
/// the kernel or back to the pool.
final class SendQueue {
  /// A slot needs seven longs, and is padded to eight, the size of a cache line.
  private static final int LONGS_PER_SLOT = 8;

  private final PacketMemory memory;
  private final TrafficCounters counters;
  private final int maxPayloadBytes;

  /// The largest payload that needs no large frame.
  private final int framePayloadBytes;

  /// Each slot holds the frame number, the payload length, the destination port, the destination
  /// address and the source address, in that order. Each IP address takes two longs: its upper and
  /// its lower 64 bits.
  private final long[] slots;

  /// The offset in [#slots] of the oldest queued datagram.
  private int head;

  private int count;

  /// The frame of the current reservation, or [PacketMemory#NONE].
  private int reservedFrame = PacketMemory.NONE;

  /// Creates an empty queue.
  ///
  /// @param capacity the maximum number of queued datagrams
  SendQueue(PacketMemory memory, int capacity, int maxPayloadBytes, TrafficCounters counters) {
    this.memory = memory;
    this.counters = counters;
    this.maxPayloadBytes = maxPayloadBytes;
    framePayloadBytes =
        Math.min(maxPayloadBytes, memory.frameBytes() - HeaderWriter.HEADROOM_BYTES);
    slots = new long[LONGS_PER_SLOT * capacity];
  }

  /// Reserves a frame for a datagram, as [PacketPort#reserve] does for an open port.
  ///
  /// @return the offset in the UMEM at which to write the payload, or [PacketPort#TOO_LARGE] or
  ///   [PacketPort#FULL]
  long reserve(int lengthBytes) {
    if (lengthBytes < 0 || lengthBytes > maxPayloadBytes) {
      counters.dropped(DropReason.SEND_TOO_LARGE, 1);
      return PacketPort.TOO_LARGE;
    }
    if (reservedFrame != PacketMemory.NONE) {
      throw new IllegalStateException("the last reservation was neither committed nor cancelled");
    }
    if (LONGS_PER_SLOT * count < slots.length) {
      reservedFrame =
          needsLargeFrame(lengthBytes) ? memory.takeLargeFrame() : memory.takeTransmit();
    }
    if (reservedFrame == PacketMemory.NONE) {
      counters.refused();
      return PacketPort.FULL;
    }
    return memory.offset(reservedFrame) + HeaderWriter.HEADROOM_BYTES;
  }

  /// Queues the datagram in the reserved frame. `high` and `low` are the upper and lower 64 bits of
  /// the destination address. `fromHigh` and `fromLow` are those of the source address, and are
  /// both 0 if it is unspecified.
  void commit(int lengthBytes, long high, long low, int port, long fromHigh, long fromLow) {
    if (reservedFrame == PacketMemory.NONE) {
      throw new IllegalStateException("commit without a reservation");
    }
    int capacity = memory.isLargeFrame(reservedFrame) ? maxPayloadBytes : framePayloadBytes;
    if (lengthBytes < 0 || lengthBytes > capacity) {
      throw new IllegalArgumentException(
          "length " + lengthBytes + " is not between 0 and " + capacity);
    }
    int slot = slot(count++);
    slots[slot] = reservedFrame;
    slots[slot + 1] = lengthBytes;
    slots[slot + 2] = port;
    slots[slot + 3] = high;
    slots[slot + 4] = low;
    slots[slot + 5] = fromHigh;
    slots[slot + 6] = fromLow;
    reservedFrame = PacketMemory.NONE;
  }

  /// Cancels the current reservation, if any, and returns its frame to the pool.
  void cancel() {
    if (reservedFrame != PacketMemory.NONE) {
      memory.giveTransmit(reservedFrame);
      reservedFrame = PacketMemory.NONE;
    }
  }

  boolean needsLargeFrame(int lengthBytes) {
    return lengthBytes > framePayloadBytes;
  }

  int maxPayloadBytes() {
    return maxPayloadBytes;
  }

  int size() {
    return count;
  }

  /// Returns the slot at position `index` in the queue, where 0 is the oldest datagram. The
  /// accessors below take this value, which is an offset into [#slots].
  int slot(int index) {
    int slot = head + LONGS_PER_SLOT * index;
    return slot < slots.length ? slot : slot - slots.length;
  }

  int frame(int slot) {
    return (int) slots[slot];
  }

  int length(int slot) {
    return (int) slots[slot + 1];
  }

  /// Returns the upper half of the destination address.
  long high(int slot) {
    return slots[slot + 3];
  }

  /// Returns the lower half of the destination address.
  long low(int slot) {
    return slots[slot + 4];
  }

  /// Returns the destination port.
  int port(int slot) {
    return (int) slots[slot + 2];
  }

  /// Returns the upper half of the source address. Both halves are 0 if it is unspecified.
  long fromHigh(int slot) {
    return slots[slot + 5];
  }

  /// Returns the lower half of the source address.
  long fromLow(int slot) {
    return slots[slot + 6];
  }

  /// Removes the given number of datagrams from the head of the queue. The caller must already have
  /// passed their frames to the kernel or back to the pool.
  void pop(int datagramCount) {
    head = slot(datagramCount);
    count -= datagramCount;
  }

  /// Cancels the current reservation, and drops all queued datagrams as [DropReason#PORT_CLOSED].
  void dropAll() {
    cancel();
    for (int i = 0; i < count; i++) {
      memory.giveTransmit(frame(slot(i)));
    }
    if (count > 0) {
      counters.dropped(DropReason.PORT_CLOSED, count);
    }
    pop(count);
  }
}
