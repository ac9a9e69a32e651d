package org.vexor.turbine.store;

import java.nio.file.Path;

/// Formats and parses the names of a ledger's numbered files: a prefix, 16 digits and a suffix.
final class FileNames {
  private static final int DIGITS = 16;

  private FileNames() {}

  static String of(String prefix, long number, String suffix) {
    String digits = Long.toString(number);
    return prefix + "0".repeat(DIGITS - digits.length()) + digits + suffix;
  }

  /// Returns the number in a file's name, or -1 if the name does not have this form.
  static long number(Path file, String prefix, String suffix) {
    String name = String.valueOf(file.getFileName());
    if (name.length() != prefix.length() + DIGITS + suffix.length()
        || !name.startsWith(prefix)
        || !name.endsWith(suffix)) {
      return -1;
    }
    long number = 0;
    for (int i = prefix.length(); i < prefix.length() + DIGITS; i++) {
      char digit = name.charAt(i);
      if (digit < '0' || digit > '9') {
        return -1;
      }
      number = 10 * number + digit - '0';
    }
    return number;
  }
}
