package org.vexor.node.settings;

/// Shortens picocli's error messages, and replaces the Java type names in its common conversion
/// errors with plain words.
public final class ParseErrorMessages {
  private ParseErrorMessages() {}

  /// Returns the first line of `message`. If it reports an invalid value, it is reduced to the
  /// option, the value and the reason. Keys are redacted first, since they may span lines.
  public static String simplify(String message) {
    return Secrets.redactKeys(message)
        .lines()
        .findFirst()
        .orElse(message)
        .replaceFirst(
            "('[0-9]+') is not an int$", "$1 is out of range: the maximum is " + Integer.MAX_VALUE)
        .replaceFirst(
            "('[0-9]+') is not a long$", "$1 is out of range: the maximum is " + Long.MAX_VALUE)
        .replaceFirst("('-[0-9]+') is not an? (int|long)$", "$1 is out of range: too small")
        .replaceFirst("^Invalid value for (option|positional parameter at index \\S+) ", "")
        .replaceFirst("^'(-[^' ]+)'( \\([^)]*\\))?: ", "$1: ")
        .replaceFirst("^\\(([^)]*)\\): ", "$1: ")
        .replaceFirst("is not an? (int|long)$", "is not an integer")
        .replaceFirst("is not a (double|float)$", "is not a number")
        .replaceFirst("cannot convert ('.*') to \\S+ \\S+ \\(.*$", "$1 is not a valid value");
  }
}
