package org.vexor.turbine.retransmit;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.concurrent.atomic.AtomicLong;
import org.vexor.packet.frame.ByteRing;
import org.vexor.turbine.fec.ShredSink;

/// Shreds on their way from the thread that verifies to the one that passes them on. What finds no
/// room is dropped and counted.
public final class RetransmitQueue implements ShredSink {
  /// Room for 6,000 shreds: a second of mainnet.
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

  /// Hands on what is there, in order. One thread, always the same.
  ///
  /// @return how many
  public int read(ByteRing.Reader reader, int most) {
    return ring.read(reader, most);
  }

  /// Copies a shred that is being read to the beginning of an array.
  public void copy(int at, int length, byte[] to) {
    MemorySegment.copy(ring.memory(), ValueLayout.JAVA_BYTE, at, to, 0, length);
  }

  /// Shreds that found no room. Any thread.
  public long dropped() {
    return dropped.get();
  }
}
