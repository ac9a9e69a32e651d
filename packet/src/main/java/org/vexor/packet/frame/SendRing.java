package org.vexor.packet.frame;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.vexor.packet.DropReason;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketPort;
import org.vexor.packet.TrafficCounters;

/// A port's send queue: a FIFO ring of fixed-size slots in one segment. Not thread-safe.
///
/// ```
///   slot: | headroom | payload                         |
///                    ▲ offset(slot)
/// ```
public final class SendRing {
  private static final int CACHE_LINE_BYTES = 64;

  private final MemorySegment segment;
  private final int slotBytes;
  private final int headroomBytes;
  private final int maxPayloadBytes;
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

  /// Whether a reservation is waiting for [#commit] or [#cancel].
  private boolean reserved;

  /// Creates an empty ring in the given memory.
  ///
  /// @param segment the memory of the slots, at least `slots * slotBytes` bytes long
  /// @param headroomBytes the space for headers before each payload
  public SendRing(
      MemorySegment segment,
      int slots,
      int slotBytes,
      int headroomBytes,
      int maxPayloadBytes,
      TrafficCounters counters) {
    if (segment.byteSize() < (long) slots * slotBytes
        || headroomBytes + maxPayloadBytes > slotBytes) {
      throw new IllegalArgumentException(
          slots
              + " slots of "
              + slotBytes
              + " bytes do not fit in "
              + segment.byteSize()
              + " bytes, or "
              + headroomBytes
              + " + "
              + maxPayloadBytes
              + " bytes do not fit in a slot");
    }
    this.segment = segment;
    this.slotBytes = slotBytes;
    this.headroomBytes = headroomBytes;
    this.maxPayloadBytes = maxPayloadBytes;
    this.lengths = new int[slots];
    this.targetHighs = new long[slots];
    this.targetLows = new long[slots];
    this.targetPorts = new int[slots];
    this.sourceHighs = new long[slots];
    this.sourceLows = new long[slots];
    this.counters = counters;
  }

  /// Allocates a ring without headroom, with one slot for each of the [EngineOptions#sendFrames].
  public static SendRing allocate(EngineOptions options, TrafficCounters counters) {
    int slotBytes = (options.maxPayloadBytes() + CACHE_LINE_BYTES - 1) & -CACHE_LINE_BYTES;
    MemorySegment memory =
        Arena.ofAuto().allocate((long) options.sendFrames() * slotBytes, CACHE_LINE_BYTES);
    return new SendRing(
        memory, options.sendFrames(), slotBytes, 0, options.maxPayloadBytes(), counters);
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
    if (reserved) {
      throw new IllegalStateException("the last reservation was neither committed nor cancelled");
    }
    if (count == lengths.length) {
      counters.refused();
      return PacketPort.FULL;
    }
    reserved = true;
    return offset(slot(count));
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
    if (!reserved) {
      throw new IllegalStateException("commit without a reservation");
    }
    if (lengthBytes < 0 || lengthBytes > maxPayloadBytes) {
      throw new IllegalArgumentException(
          "length " + lengthBytes + " is not between 0 and " + maxPayloadBytes);
    }
    reserved = false;
    int slot = slot(count++);
    lengths[slot] = lengthBytes;
    targetHighs[slot] = high;
    targetLows[slot] = low;
    targetPorts[slot] = port;
    sourceHighs[slot] = fromHigh;
    sourceLows[slot] = fromLow;
  }

  /// Cancels the current reservation, if any.
  public void cancel() {
    reserved = false;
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
    return (long) slot * slotBytes + headroomBytes;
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
