package org.vexor.packet.frame;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.vexor.packet.DropReason;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketPort;
import org.vexor.packet.TrafficCounters;

/// A port's send queue: a FIFO ring of datagrams in one segment. Each has a *slot* for its length
/// and addresses, and a contiguous range of the segment. Not thread-safe.
public final class SendRing {
  private static final int CACHE_LINE_BYTES = 64;

  /// The memory per slot is limited to this, so large datagrams fill the ring before all slots are
  /// used.
  private static final int MAX_SLOT_BYTES = 2048;

  private final MemorySegment segment;

  /// The least memory that a datagram occupies.
  private final int slotBytes;

  private final int maxPayloadBytes;
  private final long[] offsets;
  private final int[] lengths;
  // Each IP address is stored as its upper (high) and lower (low) 64 bits. The target is the
  // destination of the datagram.
  private final long[] targetHighs;
  private final long[] targetLows;
  private final int[] targetPorts;
  private final long[] sourceHighs;
  private final long[] sourceLows;
  private final TrafficCounters counters;

  /// The slot of the oldest queued datagram.
  private int head;

  private int count;

  /// The end of the newest datagram's memory.
  private long tail;

  private long reservedOffset;

  /// The capacity of the reservation that is waiting for [#commit] or [#cancel], or 0.
  private int reservedBytes;

  private SendRing(int slots, int maxPayloadBytes, TrafficCounters counters) {
    this.maxPayloadBytes = maxPayloadBytes;
    this.slotBytes = Math.min(align(maxPayloadBytes), MAX_SLOT_BYTES);
    long bytes = Math.max((long) slots * slotBytes, align(maxPayloadBytes));
    this.segment = Arena.ofAuto().allocate(bytes, CACHE_LINE_BYTES);
    this.offsets = new long[slots];
    this.lengths = new int[slots];
    this.targetHighs = new long[slots];
    this.targetLows = new long[slots];
    this.targetPorts = new int[slots];
    this.sourceHighs = new long[slots];
    this.sourceLows = new long[slots];
    this.counters = counters;
  }

  /// Allocates a ring with one slot for each of the [EngineOptions#sendFrames].
  public static SendRing allocate(EngineOptions options, TrafficCounters counters) {
    return new SendRing(options.sendFrames(), options.maxPayloadBytes(), counters);
  }

  private static int align(int bytes) {
    return (bytes + CACHE_LINE_BYTES - 1) & -CACHE_LINE_BYTES;
  }

  private int occupiedBytes(int lengthBytes) {
    return Math.max(slotBytes, align(lengthBytes));
  }

  /// Returns the offset of free memory for a datagram, or [PacketPort#FULL].
  private long findMemory(int lengthBytes) {
    if (count == 0) {
      return 0;
    }
    int bytes = occupiedBytes(lengthBytes);
    long oldest = offsets[head];
    if (tail <= oldest) {
      return tail + bytes <= oldest ? tail : PacketPort.FULL;
    }
    if (tail + bytes <= segment.byteSize()) {
      return tail;
    }
    return bytes <= oldest ? 0 : PacketPort.FULL;
  }

  /// Returns whether a slot is free, but large datagrams leave too little memory for this one.
  boolean lacksMemory(int lengthBytes) {
    return maxPayloadBytes > slotBytes && count < lengths.length && findMemory(lengthBytes) < 0;
  }

  public MemorySegment segment() {
    return segment;
  }

  /// Reserves the next slot, as [PacketPort#reserve] does for an open port.
  ///
  /// @return the offset in [#segment] at which to write the payload, or [PacketPort#TOO_LARGE] or
  ///   [PacketPort#FULL]
  public long reserve(int lengthBytes) {
    if (lengthBytes < 0 || lengthBytes > maxPayloadBytes) {
      counters.dropped(DropReason.SEND_TOO_LARGE, 1);
      return PacketPort.TOO_LARGE;
    }
    if (reservedBytes > 0) {
      throw new IllegalStateException("the last reservation was neither committed nor cancelled");
    }
    reservedOffset = count == lengths.length ? PacketPort.FULL : findMemory(lengthBytes);
    if (reservedOffset < 0) {
      counters.refused();
      return PacketPort.FULL;
    }
    reservedBytes = Math.min(occupiedBytes(lengthBytes), maxPayloadBytes);
    return reservedOffset;
  }

  /// Queues the datagram in the reserved slot, with an unspecified source address. `high` and `low`
  /// are the upper and lower 64 bits of the destination IP address, and `port` is the destination
  /// port.
  public void commit(int lengthBytes, long high, long low, int port) {
    commit(lengthBytes, high, low, port, 0, 0);
  }

  /// Queues the datagram in the reserved slot, with the source address whose upper and lower 64
  /// bits are `fromHigh` and `fromLow`.
  public void commit(int lengthBytes, long high, long low, int port, long fromHigh, long fromLow) {
    if (reservedBytes == 0) {
      throw new IllegalStateException("commit without a reservation");
    }
    if (lengthBytes < 0 || lengthBytes > reservedBytes) {
      throw new IllegalArgumentException(
          "length " + lengthBytes + " is not between 0 and " + reservedBytes);
    }
    reservedBytes = 0;
    tail = reservedOffset + occupiedBytes(lengthBytes);
    int slot = slot(count++);
    offsets[slot] = reservedOffset;
    lengths[slot] = lengthBytes;
    targetHighs[slot] = high;
    targetLows[slot] = low;
    targetPorts[slot] = port;
    sourceHighs[slot] = fromHigh;
    sourceLows[slot] = fromLow;
  }

  /// Cancels the current reservation, if any.
  public void cancel() {
    reservedBytes = 0;
  }

  /// Returns the number of queued datagrams.
  public int size() {
    return count;
  }

  /// Returns the slot at position `index` in the queue, where 0 is the oldest datagram.
  public int slot(int index) {
    int slot = head + index;
    return slot < lengths.length ? slot : slot - lengths.length;
  }

  /// Returns the offset of a slot's payload in [#segment].
  public long offset(int slot) {
    return offsets[slot];
  }

  public int length(int slot) {
    return lengths[slot];
  }

  /// Returns the upper half of the destination address.
  public long high(int slot) {
    return targetHighs[slot];
  }

  /// Returns the lower half of the destination address.
  public long low(int slot) {
    return targetLows[slot];
  }

  /// Returns the destination port.
  public int port(int slot) {
    return targetPorts[slot];
  }

  /// Returns the upper half of the source address. Both halves are 0 if it is unspecified.
  public long fromHigh(int slot) {
    return sourceHighs[slot];
  }

  /// Returns the lower half of the source address.
  public long fromLow(int slot) {
    return sourceLows[slot];
  }

  /// Clears the source address of a slot.
  public void forgetFrom(int slot) {
    sourceHighs[slot] = 0;
    sourceLows[slot] = 0;
  }

  /// Removes the given number of datagrams from the head of the queue.
  public void pop(int datagramCount) {
    head = slot(datagramCount);
    count -= datagramCount;
  }
}
