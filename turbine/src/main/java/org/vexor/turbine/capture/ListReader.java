package org.vexor.turbine.capture;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Reads a list of datagrams with little-endian length prefixes.
final class ListReader {
  /// An upper bound on the size of a UDP datagram.
  private static final int MAX_ITEM_BYTES = 65_535;

  private ListReader() {}

  /// Parses a list whose length prefixes are `width` bytes long.
  static ParseResult read(byte[] content, int width) {
    List<byte[]> items = new ArrayList<>();
    int offset = 0;
    while (offset < content.length) {
      if (content.length - offset < width) {
        return new ParseResult.Mismatch("truncated length prefix at byte " + offset);
      }
      long length = littleEndian(content, offset, width);
      offset += width;
      if (length <= 0 || length > MAX_ITEM_BYTES) {
        return new ParseResult.Mismatch(
            "invalid length " + Long.toUnsignedString(length) + " at byte " + (offset - width));
      }
      if (length > content.length - offset) {
        return new ParseResult.Mismatch("truncated item of " + length + " bytes at byte " + offset);
      }
      items.add(Arrays.copyOfRange(content, offset, offset + (int) length));
      offset += (int) length;
    }
    return items.isEmpty() ? new ParseResult.Mismatch("empty") : new ParseResult.Parsed(items);
  }

  private static long littleEndian(byte[] bytes, int offset, int width) {
    long value = 0;
    for (int i = width - 1; i >= 0; i--) {
      value = value << 8 | (bytes[offset + i] & 0xff);
    }
    return value;
  }
}
