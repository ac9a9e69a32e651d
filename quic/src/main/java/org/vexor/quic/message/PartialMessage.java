package org.vexor.quic.message;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.vexor.quic.quiche.Scratch;

/// A reusable buffer for the bytes received so far on an incomplete stream.
final class PartialMessage {
  private static final int MIN_CAPACITY = 64;

  private long firstArrivalNs;
  private byte[] bytes = new byte[MIN_CAPACITY];
  private ByteBuffer view = ByteBuffer.wrap(bytes);
  private int length;

  /// Empties the buffer, so that it can collect a new message whose first bytes arrived at `nowNs`.
  void restart(long nowNs) {
    firstArrivalNs = nowNs;
    length = 0;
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
      view = ByteBuffer.wrap(bytes);
    }
    scratch.copyTo(bytes, length, count);
    length += count;
  }

  /// Returns a view of the content, which is valid until the next call of [#add] or [#restart].
  ByteBuffer toBuffer() {
    return view.clear().limit(length);
  }
}
