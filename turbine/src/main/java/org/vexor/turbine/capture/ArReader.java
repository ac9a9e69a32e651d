package org.vexor.turbine.capture;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Reads Unix `ar` archives: an 8-byte magic number, then members at even offsets, each with a
/// 60-byte header.
final class ArReader {
  private static final byte[] MAGIC = "!<arch>\n".getBytes(StandardCharsets.US_ASCII);
  private static final int HEADER_BYTES = 60;
  private static final int SIZE_OFFSET = 48;
  private static final int SIZE_DIGITS = 10;
  private static final int TERMINATOR_OFFSET = 58;

  private ArReader() {}

  /// Reads the archive's members as datagrams.
  ///
  /// @throws MalformedCaptureException at a truncated or corrupt member, or without the magic
  ///   number
  static void read(InputStream in, DatagramSink datagrams) throws IOException {
    var chunks = new ChunkReader(in);
    if (!Arrays.equals(chunks.copyNext(MAGIC.length, "the archive magic"), MAGIC)) {
      throw new MalformedCaptureException("no archive magic");
    }
    while (!chunks.atEnd()) {
      long offset = chunks.position();
      byte[] header = chunks.copyNext(HEADER_BYTES, "a member header");
      long size = parseSize(header, SIZE_OFFSET);
      if (header[TERMINATOR_OFFSET] != '`' || header[TERMINATOR_OFFSET + 1] != '\n' || size < 0) {
        throw new MalformedCaptureException("no member header at byte " + offset);
      }
      byte[] member = chunks.copyNext((int) Math.min(size, Integer.MAX_VALUE), "a member");
      // Names that start with a slash are the archive's symbol and name tables.
      if (header[0] != '/') {
        datagrams.datagram(member);
      }
      if (size % 2 != 0 && !chunks.atEnd()) {
        ByteBuffer _ = chunks.next(1, "the padding");
      }
    }
  }

  /// Parses the ASCII decimal size field of a member header. Returns -1 if it has no digits.
  private static long parseSize(byte[] bytes, int offset) {
    long value = 0;
    int digits = 0;
    while (digits < SIZE_DIGITS && bytes[offset + digits] >= '0' && bytes[offset + digits] <= '9') {
      value = value * 10 + bytes[offset + digits] - '0';
      digits++;
    }
    return digits == 0 ? -1 : value;
  }
}
