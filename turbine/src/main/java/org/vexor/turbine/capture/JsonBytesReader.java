package org.vexor.turbine.capture;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;

/// Parses a JSON array of datagrams, each of which is an array of numbers from 0 to 255, such as
/// `[[163,7,0],[12,9]]`. It does not use a JSON library, which would allocate an object per byte.
final class JsonBytesReader {
  private final byte[] text;
  private int position;

  private JsonBytesReader(byte[] text) {
    this.text = text;
    position = hasByteOrderMark(text) ? 3 : 0;
  }

  /// Returns whether the text starts with a UTF-8 byte order mark. Some Windows editors write one,
  /// and RFC 8259 §8.1 allows parsers to ignore it.
  private static boolean hasByteOrderMark(byte[] text) {
    return text.length >= 3
        && text[0] == (byte) 0xef
        && text[1] == (byte) 0xbb
        && text[2] == (byte) 0xbf;
  }

  static ParseResult read(byte[] content) {
    return new JsonBytesReader(content).parse();
  }

  private ParseResult parse() {
    List<byte[]> items = new ArrayList<>();
    if (!consume('[')) {
      return new ParseResult.Mismatch("does not start with [");
    }
    do {
      if (!consume('[')) {
        return failure("an inner array");
      }
      ByteArrayOutputStream item = new ByteArrayOutputStream();
      do {
        int value = parseByte();
        if (value < 0) {
          return failure("a number from 0 to 255");
        }
        item.write(value);
      } while (consume(','));
      if (!consume(']')) {
        return failure("] or ,");
      }
      items.add(item.toByteArray());
    } while (consume(','));
    if (!consume(']')) {
      return failure("] or ,");
    }
    skipSpace();
    return position == text.length
        ? new ParseResult.Parsed(items, 0)
        : failure("the end of the file");
  }

  private ParseResult failure(String expected) {
    return new ParseResult.Mismatch("at byte " + position + ": expected " + expected);
  }

  private boolean consume(char expectedChar) {
    skipSpace();
    if (position < text.length && text[position] == expectedChar) {
      position++;
      return true;
    }
    return false;
  }

  /// Parses a number from 0 to 255. Returns -1 if there is no such number at the current position.
  private int parseByte() {
    skipSpace();
    int start = position;
    int value = 0;
    while (position < text.length && text[position] >= '0' && text[position] <= '9') {
      value = value * 10 + text[position] - '0';
      if (value > 255) {
        return -1;
      }
      position++;
    }
    return position == start ? -1 : value;
  }

  private void skipSpace() {
    while (position < text.length
        && (text[position] == ' '
            || text[position] == '\n'
            || text[position] == '\r'
            || text[position] == '\t')) {
      position++;
    }
  }
}
