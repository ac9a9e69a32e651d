package org.vexor.packet.frame;

import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.vexor.packet.Datagram;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.overload.SourceKey;

/// A lock-free, single-producer, single-consumer queue that passes received frames from an engine's
/// thread to another thread without copying. Each frame stays retained until it is consumed.
///
/// ```
///  handler: offer(datagram) ──retain──▶ [ segment, offset, length ] ──▶ drain(taker, limit) ──▶ engine.release
/// ```
///
/// The caller counts rejected offers. The engine needs enough receive frames to fill the queue and
/// still receive.
public final class FrameQueue {
  /// The result of [#offer].
  public enum Offer {
    /// The frame was enqueued.
    TAKEN,
    /// The queue is full or closed.
    FULL,
    /// The engine has no spare frame.
    NOT_RETAINED
  }

  /// Consumes frames on the draining thread.
  @FunctionalInterface
  public interface Taker {
    /// Handles a frame, which is valid until this method returns.
    ///
    /// @param receivedNs see [Datagram#receivedNs]
    void onFrame(MemorySegment segment, long offset, int length, long receivedNs);
  }

  private static final VarHandle INDEX = MethodHandles.arrayElementVarHandle(int[].class);

  /// The positions of the producer index and the consumer index in [#indexes]. They are 128 bytes
  /// apart to avoid false sharing, including through adjacent-line prefetch.
  private static final int PRODUCED = 32;

  private static final int CONSUMED = 64;
  private static final int INDEXES = 96;

  private final PacketEngine engine;
  private final int mask;
  private final MemorySegment[] segments;
  private final long[] offsets;
  private final int[] lengths;
  private final long[] frames;
  private final long[] times;
  private final long[] sources;

  /// Holds the producer and consumer indexes, with padding. They only increase, and are masked to
  /// select a slot.
  private final int[] indexes = new int[INDEXES];

  /// The producer's cached copy of the consumer index.
  private int cachedConsumerIndex;

  private volatile boolean closed;

  /// @param engine the engine to which frames are released
  /// @param capacity a power of two
  public FrameQueue(PacketEngine engine, int capacity) {
    this(engine, capacity, 0);
  }

  /// @param start the initial value of both indexes, for testing wraparound
  FrameQueue(PacketEngine engine, int capacity, int start) {
    if (capacity < 1 || Integer.bitCount(capacity) != 1) {
      throw new IllegalArgumentException("the capacity must be a power of two, got " + capacity);
    }
    this.engine = engine;
    mask = capacity - 1;
    segments = new MemorySegment[capacity];
    offsets = new long[capacity];
    lengths = new int[capacity];
    frames = new long[capacity];
    times = new long[capacity];
    sources = new long[capacity];
    indexes[PRODUCED] = start;
    indexes[CONSUMED] = start;
    cachedConsumerIndex = start;
  }

  /// Retains and enqueues a datagram. Call it from a handler on the engine's thread.
  public Offer offer(Datagram datagram) {
    int at = indexes[PRODUCED];
    if (at - cachedConsumerIndex > mask) {
      cachedConsumerIndex = acquire(CONSUMED); // pairs with the release in drain
      if (at - cachedConsumerIndex > mask) {
        return Offer.FULL;
      }
    }
    if (closed) {
      return Offer.FULL;
    }
    long frame = datagram.retain();
    if (frame == Datagram.NOT_RETAINED) {
      return Offer.NOT_RETAINED;
    }
    int slot = at & mask;
    segments[slot] = datagram.segment();
    offsets[slot] = datagram.offset();
    lengths[slot] = datagram.length();
    times[slot] = datagram.receivedNs();
    frames[slot] = frame;
    sources[slot] = SourceKey.of(datagram);
    release(PRODUCED, at + 1); // pairs with the acquire in drain
    return Offer.TAKEN;
  }

  /// Passes up to `limit` frames to `taker` in order, releasing each afterwards, even if `taker`
  /// throws.
  ///
  /// @return the number of frames
  public int drain(Taker taker, int limit) {
    int from = indexes[CONSUMED];
    int count = Math.min(acquire(PRODUCED) - from, limit);
    for (int i = 0; i < count; i++) {
      int slot = (from + i) & mask;
      long frame = frames[slot];
      try {
        taker.onFrame(segments[slot], offsets[slot], lengths[slot], times[slot]);
      } finally {
        release(CONSUMED, from + i + 1);
        engine.release(frame);
      }
    }
    return count;
  }

  /// Returns the [SourceKey] of the current frame. Valid only inside [Taker#onFrame].
  public long source() {
    return sources[indexes[CONSUMED] & mask];
  }

  /// Returns the number of queued frames. Thread-safe.
  public int size() {
    int drained = acquire(CONSUMED);
    return acquire(PRODUCED) - drained;
  }

  /// Rejects further offers. The consumer calls it, and then drains the remaining frames.
  public void close() {
    closed = true;
  }

  private int acquire(int index) {
    return (int) INDEX.getAcquire(indexes, index);
  }

  private void release(int index, int value) {
    INDEX.setRelease(indexes, index, value);
  }
}
