package org.vexor.masque.tunnel;

import io.netty.buffer.ByteBuf;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.vexor.linux.MappedMemory;
import org.vexor.packet.DropReason;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.frame.ByteRing;
import org.vexor.packet.frame.FrameDatagram;
import org.vexor.packet.frame.ReceiveFramePool;

/// The receive path of a tunneled packet engine. Methods must be called on the engine's thread
/// unless they are marked thread-safe.
///
/// The MASQUE client's event loops append entries to a ring buffer, each consisting of a tunnel ID
/// and a payload. The engine's thread drains the ring, and copies each payload into a fixed-size
/// buffer (a frame), which it lends to the port's datagram handler.
final class ReceiveQueue {
  private static final int ID_BYTES = Long.BYTES;
  private static final int MAX_BATCH = 256;

  /// A power of two, which holds about 2,800 full-size packets.
  private static final int RING_BYTES = 4 << 20;

  private final ByteRing ring;
  private final MemorySegment memory;
  private final ByteRing.Reader reader = this::readEntry;
  private final Handler handler;
  private final AtomicLong overflows = new AtomicLong();
  private final TrafficCounters drops;
  private final int frameBytes;
  private final ReceiveFramePool framePool;
  private final MemorySegment frames;
  private final FrameDatagram datagram;
  private int borrowedFrame = ReceiveFramePool.NONE;

  /// Receives the queued payloads.
  interface Handler {
    /// Handles one payload.
    ///
    /// @param offset the payload's offset in [ReceiveQueue#memory]
    /// @return false if the tunnel is closed
    boolean onPayload(long tunnelId, int offset, int length);
  }

  /// Creates an empty queue.
  ///
  /// @param engineCounters the engine's counters, to which drops are added that cannot be
  ///   attributed to a port
  ReceiveQueue(EngineOptions options, TrafficCounters engineCounters, Handler handler) {
    this.handler = handler;
    ring = new ByteRing(RING_BYTES);
    memory = ring.memory();
    drops = new TrafficCounters(engineCounters);
    frameBytes = options.maxPayloadBytes();
    framePool =
        new ReceiveFramePool(options.receiveFrames(), Math.max(1, options.receiveFrames() / 8));
    frames = MappedMemory.mapFrames(Arena.ofAuto(), options.receiveFrames(), frameBytes);
    datagram = new FrameDatagram(frames, framePool);
  }

  MemorySegment memory() {
    return memory;
  }

  /// Copies a payload into the ring, or counts a drop if the ring is full. Thread-safe.
  void offer(long tunnelId, ByteBuf payload) {
    int length = payload.readableBytes();
    int offset = ring.claim(ID_BYTES + length);
    if (offset == ByteRing.FULL) {
      overflows.incrementAndGet();
      return;
    }
    memory.set(ValueLayout.JAVA_LONG, offset, tunnelId);
    MemorySegment bytes =
        payload.hasArray()
            ? MemorySegment.ofArray(payload.array())
                .asSlice(payload.arrayOffset() + payload.readerIndex(), length)
            : MemorySegment.ofBuffer(payload.internalNioBuffer(payload.readerIndex(), length));
    MemorySegment.copy(bytes, 0, memory, offset + ID_BYTES, length);
    ring.commit(offset, ID_BYTES + length);
  }

  /// Passes a batch of payloads to the handler, and returns how many there were. If the handler
  /// throws, the exception propagates after the payload has been removed from the ring.
  int drain() {
    framePool.reclaim();
    long newOverflows = overflows.get() - drops.dropped(DropReason.RECEIVE_BUFFER_FULL);
    if (newOverflows > 0) {
      drops.dropped(DropReason.RECEIVE_BUFFER_FULL, newOverflows);
    }
    return ring.read(reader, MAX_BATCH);
  }

  private void readEntry(int index, int length) {
    long tunnelId = memory.get(ValueLayout.JAVA_LONG, index);
    if (!handler.onPayload(tunnelId, index + ID_BYTES, length - ID_BYTES)) {
      drops.dropped(DropReason.RECEIVE_PORT_CLOSED, 1);
    }
  }

  /// Copies a payload from the ring into a frame, and returns it as a datagram that is valid until
  /// [#endLoan]. Returns null and counts a drop in `counters` if the payload is too large or no
  /// frame is free.
  @Nullable FrameDatagram lend(int offset, int length, TrafficCounters counters, long nowNs) {
    if (length > frameBytes) {
      counters.dropped(DropReason.RECEIVE_TRUNCATED, 1);
      return null;
    }
    borrowedFrame = framePool.take();
    if (borrowedFrame == ReceiveFramePool.NONE) {
      counters.dropped(DropReason.RECEIVE_NO_FRAME, 1);
      return null;
    }
    long frameOffset = (long) borrowedFrame * frameBytes;
    MemorySegment.copy(memory, offset, frames, frameOffset, length);
    datagram.payload(borrowedFrame, frameOffset, length, nowNs);
    return datagram;
  }

  /// Frees the frame from the last [#lend] call, unless the datagram handler has retained it.
  void endLoan() {
    framePool.give(borrowedFrame);
  }

  /// Frees a frame that a datagram handler retained beyond its callback. Thread-safe.
  void release(long frame) {
    framePool.release(Math.toIntExact(frame));
  }

  /// Wakes the engine's thread after a batch of [#offer] calls. Thread-safe.
  void signal() {
    ring.signal();
  }

  /// Makes the current or the next call of [#await] return. Thread-safe.
  void wakeup() {
    ring.wakeup();
  }

  void await(long timeoutNs) {
    ring.await(timeoutNs);
  }
}
