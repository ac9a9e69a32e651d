package org.vexor.turbine.tvu;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.MemorySegment;
import org.vexor.packet.Datagram;
import org.vexor.packet.frame.ByteRing;
import org.vexor.packet.overload.SourceKey;

/// Copies shreds from the receive threads to one verifying thread. It retains no frame, because a
/// NIC queue may have few.
final class ShredQueue {
  /// Half of it holds more than the 1,024 datagrams of an engine's longest duty cycle.
  private static final int BYTES_PER_PRODUCER = 4 << 20;

  // Offsets in a message, which holds the receive time, the sender's key and the shred.
  private static final long SENDER_OFFSET = 8;
  private static final int SHRED_OFFSET = 16;

  /// Receives a shred, which is valid until it returns.
  interface Handler {
    void onShred(MemorySegment segment, long offset, int length, long sender, long receivedNs);
  }

  final ByteRing ring;
  private final ByteRing.Reader reader;

  ShredQueue(int producers, Handler handler) {
    ring = new ByteRing(BYTES_PER_PRODUCER * Math.min(4, Integer.highestOneBit(2 * producers - 1)));
    MemorySegment memory = ring.memory();
    reader =
        (position, length) ->
            handler.onShred(
                memory,
                (long) position + SHRED_OFFSET,
                length - SHRED_OFFSET,
                memory.get(JAVA_LONG, position + SENDER_OFFSET),
                memory.get(JAVA_LONG, position));
  }

  /// Queues the first `length` bytes of a datagram, or returns false if they do not fit.
  /// Thread-safe.
  boolean offer(Datagram datagram, int length) {
    int position = ring.claim(SHRED_OFFSET + length);
    if (position == ByteRing.FULL) {
      return false;
    }
    MemorySegment memory = ring.memory();
    memory.set(JAVA_LONG, position, datagram.receivedNs());
    memory.set(JAVA_LONG, position + SENDER_OFFSET, SourceKey.of(datagram));
    MemorySegment.copy(
        datagram.segment(), datagram.offset(), memory, (long) position + SHRED_OFFSET, length);
    ring.commit(position, SHRED_OFFSET + length);
    return true;
  }

  /// Passes up to `limit` shreds to the handler, and returns their number.
  int drain(int limit) {
    return ring.read(reader, limit);
  }
}
