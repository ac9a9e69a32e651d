package org.vexor.turbine.capture;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/// Reads a list of datagrams with little-endian length prefixes.
final class ListReader {
  private ListReader() {}

  /// Reads a list whose length prefixes are `width` bytes long.
  ///
  /// @throws MalformedCaptureException at a truncated item or an invalid length
  static void read(InputStream in, int width, DatagramSink datagrams) throws IOException {
    var chunks = new ChunkReader(in);
    while (!chunks.atEnd()) {
      ByteBuffer prefix = chunks.next(width, "a length prefix");
      long length = 0;
      for (int i = width - 1; i >= 0; i--) {
        length = length << 8 | (prefix.get(i) & 0xff);
      }
      if (length <= 0 || length > ChunkReader.MAX_DATAGRAM_BYTES) {
        throw new MalformedCaptureException(
            "invalid length %s at byte %s"
                .formatted(Long.toUnsignedString(length), chunks.position() - width));
      }
      datagrams.datagram(chunks.copyNext((int) length, "an item of " + length + " bytes"));
    }
  }
}
