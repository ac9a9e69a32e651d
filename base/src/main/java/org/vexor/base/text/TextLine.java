package org.vexor.base.text;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A line with content in a line-oriented file. `#` starts a comment at the start of a line, or
/// where it stands alone; within a word it is text. No-break spaces count as spaces.
///
/// @param number counted from 1
/// @param text without the comment and surrounding spaces; never empty
public record TextLine(int number, String text) {
  private static final Pattern SPACES = Pattern.compile("\\h+");

  private static final String SEPARATORS = "\t;,=";

  /// The lines of a text that are neither blank nor comments.
  public static Stream<TextLine> of(String text) {
    var number = new AtomicInteger();
    return text.lines()
        .map(line -> new TextLine(number.incrementAndGet(), withoutComment(strip(line))))
        .filter(line -> !line.text.isEmpty());
  }

  /// The only line of a file with one secret, which may start with `#`.
  ///
  /// @throws IllegalArgumentException if the secret is missing or ambiguous
  public static String secret(String text) {
    List<String> lines = text.lines().map(TextLine::strip).filter(line -> !line.isEmpty()).toList();
    if (lines.size() > 1) {
      lines = lines.stream().filter(line -> !line.startsWith("#")).toList();
    }
    if (lines.size() != 1) {
      throw new IllegalArgumentException(
          "must contain a token on a single line, but has " + lines.size() + " lines");
    }
    if (SPACES.splitAsStream(lines.getFirst()).anyMatch("#"::equals)) {
      throw new IllegalArgumentException(
          "'#' may be part of the token or start a comment; put comments on their own lines");
    }
    return lines.getFirst();
  }

  /// The words, which are separated by spaces.
  public List<String> words() {
    return List.of(SPACES.split(text));
  }

  /// The cells of a table row, unquoted as in RFC 4180. The separator is the first tab, semicolon,
  /// comma or `=` outside quotes, and otherwise spaces.
  ///
  /// @throws IllegalArgumentException if a quote is not closed
  public List<String> cells() {
    char separator = separator();
    List<String> cells = new ArrayList<>();
    boolean isQuoted = false;
    int start = 0;
    for (int i = 0; i <= text.length(); i++) {
      char c = i < text.length() ? text.charAt(i) : separator;
      isQuoted ^= c == '"';
      if (!isQuoted && (separator == ' ' ? isSpace(c) : c == separator)) {
        if (i > start || separator != ' ') {
          cells.add(unquote(strip(text.substring(start, i))));
        }
        start = i + 1;
      }
    }
    if (isQuoted) {
      throw invalid("a quote is not closed");
    }
    return cells;
  }

  /// An exception for a problem in this line.
  public IllegalArgumentException invalid(String problem) {
    return new IllegalArgumentException("line " + number + ": " + problem);
  }

  private char separator() {
    boolean isQuoted = false;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      isQuoted ^= c == '"';
      if (!isQuoted && SEPARATORS.indexOf(c) >= 0) {
        return c;
      }
    }
    return ' ';
  }

  private static String unquote(String cell) {
    return cell.length() >= 2 && cell.startsWith("\"") && cell.endsWith("\"")
        ? strip(cell.substring(1, cell.length() - 1).replace("\"\"", "\""))
        : cell;
  }

  /// A `#` between two quotes is text.
  private static String withoutComment(String line) {
    int lastQuote = line.lastIndexOf('"');
    boolean isQuoted = false;
    for (int i = 0; i < line.length(); i++) {
      isQuoted ^= line.charAt(i) == '"';
      if (line.charAt(i) == '#' && !(isQuoted && i < lastQuote) && startsComment(line, i)) {
        return strip(line.substring(0, i));
      }
    }
    return line;
  }

  private static boolean startsComment(String line, int at) {
    return at == 0
        || (isSpace(line.charAt(at - 1))
            && (at + 1 == line.length() || isSpace(line.charAt(at + 1))));
  }

  private static String strip(String text) {
    int from = 0;
    int to = text.length();
    while (from < to && isSpace(text.charAt(from))) {
      from++;
    }
    while (from < to && isSpace(text.charAt(to - 1))) {
      to--;
    }
    return text.substring(from, to);
  }

  private static boolean isSpace(char c) {
    return Character.isWhitespace(c) || Character.isSpaceChar(c);
  }

  /// Omits the text, which may be a secret.
  @Override
  public String toString() {
    return "line " + number;
  }
}
