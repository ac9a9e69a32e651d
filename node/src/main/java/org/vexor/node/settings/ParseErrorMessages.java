package org.vexor.node.settings;

/// Rewrites picocli's error messages so that they are shorter and contain no Java type names.
public final class ParseErrorMessages {
  private ParseErrorMessages() {}

  /// Returns a one-line form of `message` that gives the option, its value and what was expected.
  public static String simplify(String message) {
    return message
        .lines()
        .findFirst()
        .orElse(message)
        .replaceFirst(
            "('-?[0-9]+') is not an int$",
            "$1 is out of range: the maximum is " + Integer.MAX_VALUE)
        .replaceFirst(
            "('-?[0-9]+') is not a long$", "$1 is out of range: the maximum is " + Long.MAX_VALUE)
        .replaceFirst("^Invalid value for (option|positional parameter at index \\S+) ", "")
        .replaceFirst("^'(-[^' ]+)'( \\([^)]*\\))?: ", "$1: ")
        .replaceFirst("^\\(([^)]*)\\): ", "$1: ")
        .replaceFirst("is not an? (int|long)$", "is not an integer")
        .replaceFirst("is not a (double|float)$", "is not a number")
        .replaceFirst("cannot convert ('.*') to \\S+ \\S+ \\(.*$", "$1 is not a valid value");
  }
}
