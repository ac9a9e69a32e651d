package org.vexor.turbine.retransmit;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.concurrent.atomic.AtomicLong;
import org.vexor.packet.frame.ByteRing;
import org.vexor.turbine.fec.ShredSink;

/// A queue of shreds from the verifying thread to the retransmitter. If it is full, shreds are
/// dropped and counted.
public final class RetransmitQueue implements ShredSink {
  /// Holds 6,000 shreds, which is one second of mainnet.
  private static final int RING_BYTES = 8 << 20;

  private final ByteRing ring = new ByteRing(RING_BYTES);
  private final AtomicLong dropped = new AtomicLong();

  @Override
  public void accept(byte[] bytes, int offset, int length) {
    int at = ring.claim(length);
    if (at == ByteRing.FULL) {
      dropped.incrementAndGet();
      return;
    }
    MemorySegment.copy(bytes, offset, ring.memory(), ValueLayout.JAVA_BYTE, at, length);
    ring.commit(at, length);
    ring.signal();
  }

  /// Parks the consumer until a shred is queued or the timeout expires.
  public void await(long timeoutNs) {
    ring.await(timeoutNs);
  }

  /// Passes queued shreds to `reader` in order. Consumer thread only.
  ///
  /// @return the number of shreds
  public int read(ByteRing.Reader reader, int most) {
    return ring.read(reader, most);
  }

  /// Copies the shred that is being read to the start of an array.
  public void copy(int at, int length, byte[] to) {
    MemorySegment.copy(ring.memory(), ValueLayout.JAVA_BYTE, at, to, 0, length);
  }

  /// Returns the number of shreds dropped because the queue was full. Thread-safe.
  public long dropped() {
    return dropped.get();
  }
}
