package org.vexor.turbine.capture;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// Reads a stream in chunks of known length, so that a file need not fit in memory.
final class ChunkReader {
  /// An upper bound on the size of a UDP datagram.
  static final int MAX_DATAGRAM_BYTES = 65_535;

  /// The maximum chunk length. It is far larger than any captured frame, so a greater length
  /// indicates a corrupt file.
  private static final int MAX_BYTES = 16 << 20;

  private final InputStream in;
  private byte[] bytes = new byte[64 * 1024];
  private long position;

  /// Creates a reader for a stream, which must support `mark`.
  ChunkReader(InputStream in) {
    this.in = in;
  }

  /// Returns the number of bytes consumed.
  long position() {
    return position;
  }

  boolean atEnd() throws IOException {
    in.mark(1);
    if (in.read() < 0) {
      return true;
    }
    in.reset();
    return false;
  }

  /// Returns the next `length` bytes as a big-endian buffer, which is valid until the next call.
  ///
  /// @param description names the chunk in error messages, such as "a frame"
  /// @throws MalformedCaptureException if the length is invalid or the stream ends first
  ByteBuffer next(int length, String description) throws IOException {
    if (length < 0 || length > MAX_BYTES) {
      throw new MalformedCaptureException(
          "%s has the invalid length %d at byte %d"
              .formatted(description, length & 0xffffffffL, position));
    }
    if (length > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(length, 2 * bytes.length));
    }
    if (in.readNBytes(bytes, 0, length) < length) {
      throw new MalformedCaptureException(
          "the file ends inside %s at byte %d".formatted(description, position));
    }
    position += length;
    return ByteBuffer.wrap(bytes, 0, length).slice();
  }

  /// Like [#next], but returns an array that the caller may keep.
  byte[] copyNext(int length, String description) throws IOException {
    ByteBuffer _ = next(length, description);
    return Arrays.copyOf(bytes, length);
  }
}
