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
    int at = 0;
    while (at < content.length) {
      if (content.length - at < width) {
        return new ParseResult.Mismatch("truncated length prefix at byte " + at);
      }
      long length = littleEndian(content, at, width);
      at += width;
      if (length <= 0 || length > MAX_ITEM_BYTES) {
        return new ParseResult.Mismatch(
            "invalid length " + Long.toUnsignedString(length) + " at byte " + (at - width));
      }
      if (length > content.length - at) {
        return new ParseResult.Mismatch("truncated item of " + length + " bytes at byte " + at);
      }
      items.add(Arrays.copyOfRange(content, at, at + (int) length));
      at += (int) length;
    }
    return items.isEmpty() ? new ParseResult.Mismatch("empty") : new ParseResult.Parsed(items, 0);
  }

  private static long littleEndian(byte[] bytes, int at, int width) {
    long value = 0;
    for (int i = width - 1; i >= 0; i--) {
      value = value << 8 | (bytes[at + i] & 0xff);
    }
    return value;
  }
}
