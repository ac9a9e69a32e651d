package org.vexor.masque.uri;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// Percent-encodes and decodes text (RFC 3986 §2.1). Encoding escapes all characters except the
/// unreserved ones.
final class PercentCoding {
  private static final char[] HEX_DIGITS = "0123456789ABCDEF".toCharArray();
  private static final int ESCAPE_LENGTH = 3;
  private static final int HEX_RADIX = 16;

  private PercentCoding() {}

  static boolean isUnreserved(char c) {
    return (c >= 'a' && c <= 'z')
        || (c >= 'A' && c <= 'Z')
        || (c >= '0' && c <= '9')
        || c == '-'
        || c == '.'
        || c == '_'
        || c == '~';
  }

  /// Returns whether a character is accepted without percent-encoding. This holds for unreserved
  /// characters, and for the wildcard `*` of CONNECT-IP (RFC 9484 §4.6).
  static boolean isAllowedUnencoded(char c) {
    return isUnreserved(c) || c == '*';
  }

  static String encode(String text) {
    var encoded = new StringBuilder();
    for (byte utf8Byte : text.getBytes(StandardCharsets.UTF_8)) {
      char c = (char) (utf8Byte & 0xff);
      if (isUnreserved(c)) {
        encoded.append(c);
      } else {
        encoded.append('%').append(HEX_DIGITS[c >> 4]).append(HEX_DIGITS[c & 0xf]);
      }
    }
    return encoded.toString();
  }

  /// Decodes percent escapes in a single pass, so `%2541` yields `%41`. Returns empty if an escape
  /// is malformed, a character is not allowed without encoding, or the decoded bytes are not valid
  /// UTF-8.
  static Optional<String> decode(String encoded) {
    ByteBuffer bytes = ByteBuffer.allocate(encoded.length());
    for (int i = 0; i < encoded.length(); i++) {
      char c = encoded.charAt(i);
      if (isAllowedUnencoded(c)) {
        bytes.put((byte) c);
      } else if (c == '%' && i + ESCAPE_LENGTH <= encoded.length()) {
        int high = Character.digit(encoded.charAt(i + 1), HEX_RADIX);
        int low = Character.digit(encoded.charAt(i + 2), HEX_RADIX);
        if (high < 0 || low < 0) {
          return Optional.empty();
        }
        bytes.put((byte) (high << 4 | low));
        i += 2;
      } else {
        return Optional.empty();
      }
    }
    try {
      return Optional.of(StandardCharsets.UTF_8.newDecoder().decode(bytes.flip()).toString());
    } catch (CharacterCodingException _) {
      return Optional.empty();
    }
  }
}
