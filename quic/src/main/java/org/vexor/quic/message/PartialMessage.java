package org.vexor.quic.message;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.vexor.quic.quiche.Scratch;

/// The bytes received so far on an incomplete stream.
final class PartialMessage {
  private static final int MIN_CAPACITY = 64;

  private final long firstArrivalNs;
  private byte[] bytes;
  private int length;

  PartialMessage(int firstChunkLength, long nowNs) {
    bytes = new byte[Math.max(firstChunkLength, MIN_CAPACITY)];
    firstArrivalNs = nowNs;
  }

  /// Returns the arrival time of the first bytes.
  long firstArrivalNs() {
    return firstArrivalNs;
  }

  int length() {
    return length;
  }

  /// Appends the first `count` bytes of the scratch memory.
  void add(Scratch scratch, int count) {
    if (length + count > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(length + count, 2 * bytes.length));
    }
    scratch.copyTo(bytes, length, count);
    length += count;
  }

  ByteBuffer toBuffer() {
    return ByteBuffer.wrap(bytes, 0, length);
  }
}
