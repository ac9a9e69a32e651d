package org.vexor.base.text;

import java.util.regex.Pattern;

/// Quotes the arguments of POSIX shell commands that are suggested to the user.
public final class ShellWord {
  private static final Pattern LITERAL = Pattern.compile("[\\w@%+=:,./-]+");

  private ShellWord() {}

  /// Returns `text` as a single shell word, in single quotes.
  public static String quote(String text) {
    return "'" + text.replace("'", "'\\''") + "'";
  }

  /// Returns `text` as a single shell word, quoted only if the shell could interpret it.
  public static String quoteIfNeeded(String text) {
    return LITERAL.matcher(text).matches() ? text : quote(text);
  }
}
