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
  private static final int END_OFFSET = 58;

  private ArReader() {}

  /// Returns the archive's members as datagrams, or the reason why `content` is not an archive.
  static ParseResult read(byte[] content) {
    if (content.length < MAGIC.length
        || !Arrays.equals(content, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
      return new ParseResult.Mismatch("no archive magic");
    }
    List<byte[]> members = new ArrayList<>();
    int at = MAGIC.length;
    while (at < content.length) {
      if (content.length - at < HEADER_BYTES
          || content[at + END_OFFSET] != '`'
          || content[at + END_OFFSET + 1] != '\n') {
        return new ParseResult.Mismatch("no member header at byte " + at);
      }
      long size = decimal(content, at + SIZE_OFFSET);
      if (size < 0 || size > content.length - at - HEADER_BYTES) {
        return new ParseResult.Mismatch("the member at byte " + at + " has an invalid size");
      }
      // Names that start with a slash are the archive's symbol and name tables.
      if (content[at] != '/') {
        members.add(Arrays.copyOfRange(content, at + HEADER_BYTES, at + HEADER_BYTES + (int) size));
      }
      at += HEADER_BYTES + (int) size;
      at += at & 1;
    }
    return members.isEmpty()
        ? new ParseResult.Mismatch("the archive is empty")
        : new ParseResult.Parsed(members, 0);
  }

  /// Parses the ASCII decimal size field of a member header. Returns -1 if it has no digits.
  private static long decimal(byte[] bytes, int at) {
    long value = 0;
    int digits = 0;
    while (digits < SIZE_DIGITS && bytes[at + digits] >= '0' && bytes[at + digits] <= '9') {
      value = value * 10 + bytes[at + digits] - '0';
      digits++;
    }
    return digits == 0 ? -1 : value;
  }
}
