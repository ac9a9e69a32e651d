package org.vexor.turbine.source;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.concurrent.atomic.AtomicLong;
import org.vexor.packet.frame.ByteRing;
import org.vexor.packet.frame.FrameQueue;

/// An additional source of shreds, besides Turbine and repair. One application thread offers
/// unvalidated datagrams, and the verifying thread consumes them.
public final class ShredSource {
  /// Holds 3,000 shreds, which is a third of a second of mainnet.
  private static final int RING_BYTES = 4 << 20;

  /// Longer than any shred, including trailing bytes.
  private static final int MAX_DATAGRAM_BYTES = 1500;

  private final String name;
  private final boolean staysHere;
  private final ByteRing ring = new ByteRing(RING_BYTES);
  private final AtomicLong lost = new AtomicLong();
  private final ByteRing.Reader deliver = this::deliver;
  private FrameQueue.Taker taker = (_, _, _, _) -> {};

  /// @param name the display name
  /// @param staysHere whether its shreds must not be forwarded
  public ShredSource(String name, boolean staysHere) {
    this.name = name;
    this.staysHere = staysHere;
  }

  public String name() {
    return name;
  }

  /// Returns whether its shreds must not be forwarded.
  public boolean staysHere() {
    return staysHere;
  }

  /// Copies a datagram into the queue. Must always be called on the same thread.
  ///
  /// @param receivedNs from `System.nanoTime`
  /// @return false if the queue is full
  public boolean offer(MemorySegment from, long offset, int length, long receivedNs) {
    int copied = Math.min(length, MAX_DATAGRAM_BYTES);
    int at = ring.claim(Long.BYTES + copied);
    if (at == ByteRing.FULL) {
      return false;
    }
    ring.memory().set(ValueLayout.JAVA_LONG, at, receivedNs);
    MemorySegment.copy(from, offset, ring.memory(), at + (long) Long.BYTES, copied);
    ring.commit(at, Long.BYTES + copied);
    return true;
  }

  /// Counts a rejected datagram that the caller will not offer again. Thread-safe.
  public void lose() {
    lost.incrementAndGet();
  }

  /// Returns the number of datagrams dropped because the queue was full. Thread-safe.
  public long lost() {
    return lost.get();
  }

  /// Passes queued datagrams to `to` in order. Verifying thread only.
  ///
  /// @return their number
  int drain(FrameQueue.Taker to, int limit) {
    taker = to;
    return ring.read(deliver, limit);
  }

  private void deliver(int at, int length) {
    long receivedNs = ring.memory().get(ValueLayout.JAVA_LONG, at);
    taker.onFrame(ring.memory(), at + (long) Long.BYTES, length - Long.BYTES, receivedNs);
  }
}
