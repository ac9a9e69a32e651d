package org.vexor.turbine.capture;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Reads Unix `ar` archives: an 8-byte magic number, then members at even offsets, each with a
/// 60-byte header.
final class ArReader {
  private static final byte[] MAGIC = "!<arch>\n".getBytes(StandardCharsets.US_ASCII);
  private static final int HEADER_BYTES = 60;
  private static final int SIZE_OFFSET = 48;
  private static final int SIZE_DIGITS = 10;
  private static final int TERMINATOR_OFFSET = 58;

  private ArReader() {}

  /// Returns the archive's members as datagrams, or the reason why `content` is not an archive.
  static ParseResult read(byte[] content) {
    if (content.length < MAGIC.length
        || !Arrays.equals(content, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
      return new ParseResult.Mismatch("no archive magic");
    }
    List<byte[]> members = new ArrayList<>();
    int offset = MAGIC.length;
    while (offset < content.length) {
      if (content.length - offset < HEADER_BYTES
          || content[offset + TERMINATOR_OFFSET] != '`'
          || content[offset + TERMINATOR_OFFSET + 1] != '\n') {
        return new ParseResult.Mismatch("no member header at byte " + offset);
      }
      long size = parseSize(content, offset + SIZE_OFFSET);
      if (size < 0 || size > content.length - offset - HEADER_BYTES) {
        return new ParseResult.Mismatch("the member at byte " + offset + " has an invalid size");
      }
      // Names that start with a slash are the archive's symbol and name tables.
      if (content[offset] != '/') {
        members.add(
            Arrays.copyOfRange(content, offset + HEADER_BYTES, offset + HEADER_BYTES + (int) size));
      }
      offset += HEADER_BYTES + (int) size;
      offset += offset & 1;
    }
    return members.isEmpty()
        ? new ParseResult.Mismatch("the archive is empty")
        : new ParseResult.Parsed(members);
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
