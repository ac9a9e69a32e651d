package org.vexor.base.text;

/// Escapes untrusted text for logs and terminals, where control characters could forge a record or
/// move the cursor. Thread-safe.
public final class Printable {
  private Printable() {}

  /// The text on one line. Control characters, line separators and bidirectional overrides are
  /// written as in a Java string.
  public static String line(String text) {
    if (text.chars().noneMatch(Printable::isUnsafe)) {
      return text;
    }
    var escaped = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      switch (c) {
        case '\n' -> escaped.append("\\n");
        case '\r' -> escaped.append("\\r");
        case '\t' -> escaped.append("\\t");
        default -> escaped.append(isUnsafe(c) ? "\\u%04x".formatted((int) c) : String.valueOf(c));
      }
    }
    return escaped.toString();
  }

  private static boolean isUnsafe(int c) {
    return Character.isISOControl(c)
        || (c >= 0x2028 && c <= 0x202e)
        || (c >= 0x2066 && c <= 0x2069);
  }
}
