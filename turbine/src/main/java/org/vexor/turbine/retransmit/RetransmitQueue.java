package org.vexor.turbine.retransmit;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.concurrent.atomic.AtomicLong;
import org.vexor.packet.frame.ByteRing;
import org.vexor.turbine.fec.ShredSink;

/// A single-producer, single-consumer queue that passes shreds from the thread that verifies them
/// to the [Retransmitter]. If the queue is full, shreds are dropped and counted.
public final class RetransmitQueue implements ShredSink {
  /// The size of the queue. It holds 6,000 shreds, which is one second of mainnet.
  private static final int RING_BYTES = 8 << 20;

  private final ByteRing ring = new ByteRing(RING_BYTES);
  private final AtomicLong dropped = new AtomicLong();

  @Override
  public void accept(byte[] bytes, int offset, int length) {
    int position = ring.claim(length);
    if (position == ByteRing.FULL) {
      dropped.incrementAndGet();
      return;
    }
    MemorySegment.copy(bytes, offset, ring.memory(), ValueLayout.JAVA_BYTE, position, length);
    ring.commit(position, length);
    ring.signal();
  }

  /// Parks the consumer until a shred is queued or the timeout expires.
  public void await(long timeoutNs) {
    ring.await(timeoutNs);
  }

  /// Passes up to `limit` queued shreds to `reader`, in order. Only the consumer may call this.
  ///
  /// @return the number of shreds passed
  public int read(ByteRing.Reader reader, int limit) {
    return ring.read(reader, limit);
  }

  /// Copies a shred from the queue to the start of `target`. Call it from the reader passed to
  /// [#read], with the position and length that the reader received.
  public void copy(int position, int length, byte[] target) {
    MemorySegment.copy(ring.memory(), ValueLayout.JAVA_BYTE, position, target, 0, length);
  }

  /// Returns the number of shreds dropped because the queue was full. Thread-safe.
  public long dropped() {
    return dropped.get();
  }
}
