package org.vexor.packet.xdp.device;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.vexor.linux.xdp.CompletionRing;
import org.vexor.linux.xdp.FillRing;
import org.vexor.linux.xdp.ReceiveRing;
import org.vexor.linux.xdp.TransmitRing;
import org.vexor.packet.frame.ReceiveFramePool;

/// The four rings of an AF_XDP socket, and the frames that the kernel holds through them.
///
/// ```
///  ReceiveFramePool ──refill──▶ fill ring ──▶ kernel ──▶ RX ring ──endBatch──▶ ReceiveFramePool
///  pool ──put, submit──▶ TX ring ──▶ kernel ──▶ completion ring ──complete──▶ pool
/// ```
///
/// Every frame given to the kernel is tracked, so that all can be reclaimed after the socket is
/// closed. Not thread-safe, except for [#wasUsed]. Does not allocate.
public final class QueueRings {
  /// A refill is skipped until the kernel holds at least this many frames fewer than the target,
  /// because each refill moves a cache line between the kernel and this thread. Small rings use a
  /// lower threshold.
  private static final int MIN_REFILL_BATCH = 64;

  private static final int MAX_BATCH = 256;

  private static final int CACHE_LINE_BYTES = 64;

  /// How much of each packet is in the cache after [#beginBatch].
  public static final int PREFETCHED_BYTES = 3 * CACHE_LINE_BYTES;

  private static final int PREFETCHED_PAYLOADS = 8;

  /// The offsets in the packet memory (UMEM) of the packets of the current receive batch.
  private final long[] addresses = new long[MAX_BATCH];

  private final int[] lengths = new int[MAX_BATCH];

  /// The offsets of the frames that are being added to the fill ring.
  private final long[] fillAddresses = new long[MAX_BATCH];

  private final PacketMemory memory;
  private final ReceiveFramePool framePool;
  private final FillRing fillRing;
  private final ReceiveRing receiveRing;
  private final TransmitRing transmitRing;
  private final CompletionRing completionRing;
  private final boolean[] heldByKernel;
  private final int targetFilledFrames;
  private final int minRefillFrames;

  /// The number of receive frames that the kernel holds.
  private int filledCount;

  private int batchCount;
  private int inFlightCount;
  private long completedCount;

  // The result of prefetch() is stored here so that the compiler cannot remove its loads.
  @SuppressWarnings("UnusedVariable")
  private int prefetchSink;

  /// Wraps the rings of a socket.
  ///
  /// @param targetFilledFrames the number of receive frames to keep with the kernel
  public QueueRings(
      PacketMemory memory,
      FillRing fillRing,
      ReceiveRing receiveRing,
      TransmitRing transmitRing,
      CompletionRing completionRing,
      int targetFilledFrames) {
    this.memory = memory;
    this.fillRing = fillRing;
    this.receiveRing = receiveRing;
    this.transmitRing = transmitRing;
    this.completionRing = completionRing;
    this.targetFilledFrames = targetFilledFrames;
    minRefillFrames =
        Math.clamp(Math.min(targetFilledFrames, receiveRing.size()) / 8, 1, MIN_REFILL_BATCH);
    framePool = memory.receive();
    heldByKernel = new boolean[memory.umem().frames()];
  }

  /// Returns the number of receive frames that the kernel holds: on the fill ring, in the driver,
  /// or on the RX ring.
  public int filled() {
    return filledCount;
  }

  /// Returns how many receive frames can be retained without leaving the kernel fewer than its
  /// target.
  public int spareFrames() {
    return memory.receiveFrames() - targetFilledFrames;
  }

  /// Returns how many more packets may be redirected to this socket without overflowing the RX ring
  /// or using the frames reserved for the host.
  ///
  /// @param hostFrames the number of frames that must stay with the driver. In zero-copy mode the
  ///   driver also receives the host's other traffic, such as SSH, into these frames
  int spareCapacity(int hostFrames) {
    // Leave space for packets that have been redirected but are not yet visible on the RX ring.
    int entries = Math.min(receiveRing.size(), hostFrames == 0 ? filledCount : Integer.MAX_VALUE);
    entries -= Math.min(QueueSession.UNPUBLISHED, entries / 2);
    return Math.max(0, Math.min(entries, filledCount - hostFrames) - receiveRing.backlog());
  }

  /// Returns the number of submitted packets that have not completed.
  public int sending() {
    return inFlightCount;
  }

  /// Returns the total number of completed transmissions.
  public long completed() {
    return completedCount;
  }

  /// Returns the number of packets on the RX ring, up to `limit`.
  public int available(int limit) {
    return receiveRing.available(limit);
  }

  /// Returns whether the RX ring has ever had a packet. Thread-safe while the socket is open.
  boolean wasUsed() {
    return receiveRing.wasUsed();
  }

  /// Reads a batch of up to `limit` packets, and at most 256. [#endBatch] must follow.
  ///
  /// @return the number of packets
  public int beginBatch(int limit) {
    batchCount = receiveRing.available(Math.min(limit, MAX_BATCH));
    receiveRing.read(addresses, lengths, batchCount);
    prefetch(batchCount);
    return batchCount;
  }

  /// Returns the offset in the packet memory (UMEM) of a packet of the current batch.
  public long address(int index) {
    return addresses[index];
  }

  public int length(int index) {
    return lengths[index];
  }

  /// Recycles the frames of the batch's first `count` packets, unless they are retained. The other
  /// packets stay on the ring.
  public void endBatch(int count) {
    receiveRing.release(count);
    // The frames of a large batch bypass the pool.
    int freeEntries = count < minRefillFrames ? 0 : fillRing.reserve(count);
    int refilled = 0;
    for (int i = 0; i < count; i++) {
      int frame = memory.frame(addresses[i]);
      if (refilled < freeEntries && !framePool.isRetained(frame)) {
        fillAddresses[refilled++] = memory.offset(frame);
      } else {
        heldByKernel[frame] = false;
        framePool.give(frame);
      }
    }
    filledCount -= count - refilled;
    if (refilled > 0) {
      fillRing.put(fillAddresses, refilled);
      fillRing.submit(refilled);
    }
  }

  /// Loads the first three cache lines of each packet, which hold all headers up to those of a
  /// shred. The loop does nothing else, so that the cache misses overlap.
  private void prefetch(int count) {
    MemorySegment frames = memory.segment();
    int sum = 0;
    for (int i = 0; i < count; i++) {
      sum += frames.get(ValueLayout.JAVA_BYTE, addresses[i]);
      if (lengths[i] > 2 * CACHE_LINE_BYTES) {
        sum += frames.get(ValueLayout.JAVA_BYTE, addresses[i] + CACHE_LINE_BYTES);
        sum += frames.get(ValueLayout.JAVA_BYTE, addresses[i] + 2 * CACHE_LINE_BYTES);
      }
    }
    prefetchSink = sum;
  }

  /// Loads the remaining cache lines of a few packets of the current batch, up to the length of
  /// packet `first`, and returns the index of the next packet. Loads from different frames overlap
  /// better than those from one.
  public int prefetchPayloads(int first) {
    MemorySegment frames = memory.segment();
    int end = Math.min(batchCount, first + PREFETCHED_PAYLOADS);
    int sum = 0;
    for (int at = PREFETCHED_BYTES;
        at < lengths[first] + CACHE_LINE_BYTES;
        at += CACHE_LINE_BYTES) {
      for (int i = first; i < end; i++) {
        sum += frames.get(ValueLayout.JAVA_BYTE, addresses[i] + Math.min(at, lengths[i] - 1));
      }
    }
    prefetchSink = sum;
    return end;
  }

  /// Adds free frames to the fill ring until the kernel holds the target number, the ring is full,
  /// or no frame is free. Does nothing if too few frames are missing to be worth a batch.
  public void refill() {
    int missingCount = targetFilledFrames - filledCount;
    if (missingCount < minRefillFrames) {
      return;
    }
    int freeEntries = fillRing.reserve(missingCount);
    while (freeEntries > 0 && fill(Math.min(freeEntries, MAX_BATCH))) {
      freeEntries -= MAX_BATCH;
    }
  }

  /// Adds up to `wanted` frames to the fill ring, and returns whether that many were free.
  private boolean fill(int wanted) {
    int count = 0;
    while (count < wanted) {
      int frame = framePool.take();
      if (frame == ReceiveFramePool.NONE) {
        break;
      }
      heldByKernel[frame] = true;
      fillAddresses[count++] = memory.offset(frame);
    }
    filledCount += count;
    fillRing.put(fillAddresses, count);
    fillRing.submit(count);
    return count == wanted;
  }

  /// Reserves up to `entryCount` TX ring entries, and returns how many were reserved.
  public int room(int entryCount) {
    return transmitRing.reserve(entryCount);
  }

  /// Writes the reserved TX ring entry `index`, where 0 is the first reserved entry.
  ///
  /// @param frame the number of the packet's frame
  /// @param address the packet's offset in the packet memory (UMEM)
  public void put(int index, int frame, long address, int length) {
    heldByKernel[frame] = true;
    transmitRing.put(index, address, length);
  }

  /// Publishes `count` TX ring entries. [QueueSession#kick] then starts the transmission.
  public void submit(int count) {
    transmitRing.submit(count);
    inFlightCount += count;
  }

  /// Returns the number of TX ring entries that the kernel has not consumed.
  public int pending() {
    return transmitRing.pending();
  }

  /// Moves the frames on the completion ring back to the transmit pool.
  ///
  /// @return the number of frames moved
  public int complete() {
    if (inFlightCount == 0) {
      return 0;
    }
    int total = 0;
    int count;
    while ((count = completionRing.available(Integer.MAX_VALUE)) > 0) {
      for (int i = 0; i < count; i++) {
        int frame = memory.frame(completionRing.address(i));
        heldByKernel[frame] = false;
        memory.giveTransmit(frame);
      }
      completionRing.release(count);
      total += count;
    }
    inFlightCount -= total;
    completedCount += total;
    return total;
  }

  /// Reclaims every frame that the kernel held. The socket must be closed.
  public void reclaim() {
    for (int frame = 0; frame < heldByKernel.length; frame++) {
      if (heldByKernel[frame]) {
        heldByKernel[frame] = false;
        if (memory.isReceiveFrame(frame)) {
          framePool.give(frame);
        } else {
          memory.giveTransmit(frame);
        }
      }
    }
    filledCount = 0;
    inFlightCount = 0;
  }

  boolean fillNeedsWakeup() {
    return fillRing.needsWakeup();
  }

  boolean transmitNeedsWakeup() {
    return transmitRing.needsWakeup();
  }
}
