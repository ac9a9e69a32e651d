package org.vexor.masque.field;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Parses Structured Field items and lists (RFC 9651 §4.2). Inner lists, dates and display strings
/// are rejected, since no MASQUE field uses them.
public final class StructuredFields {
  private static final int MAX_INTEGER_DIGITS = 15;
  private static final int MAX_DIGITS_BEFORE_POINT = 12;
  private static final int MAX_FRACTION_DIGITS = 3;
  private static final String TOKEN_SYMBOLS = "!#$%&'*+-.^_`|~";

  private final String text;
  private int position;

  private StructuredFields(String text) {
    this.text = text;
  }

  /// Signals a syntax error. The public methods catch it and return empty.
  private static final class Malformed extends Exception {
    private static final long serialVersionUID = 1L;

    private Malformed() {
      super("malformed structured field", null, false, false);
    }
  }

  /// Parses a field value as an item, and returns empty if it is malformed.
  public static Optional<FieldItem> item(String text) {
    try {
      var parser = new StructuredFields(text);
      parser.skipSpaces();
      FieldItem item = parser.item();
      parser.skipSpaces();
      return parser.isAtEnd() ? Optional.of(item) : Optional.empty();
    } catch (Malformed _) {
      return Optional.empty();
    }
  }

  /// Parses a field value as a list, and returns empty if it is malformed. If the field has several
  /// lines, the caller must first join them with commas.
  public static Optional<List<FieldItem>> list(String text) {
    try {
      var parser = new StructuredFields(text);
      parser.skipSpaces();
      return Optional.of(parser.items());
    } catch (Malformed _) {
      return Optional.empty();
    }
  }

  private List<FieldItem> items() throws Malformed {
    var items = new ArrayList<FieldItem>();
    while (!isAtEnd()) {
      items.add(item());
      skipSpacesAndTabs();
      if (isAtEnd()) {
        return items;
      }
      expect(',');
      skipSpacesAndTabs();
      if (isAtEnd()) {
        throw new Malformed();
      }
    }
    return items;
  }

  private FieldItem item() throws Malformed {
    BareItem value = bareItem();
    Map<String, BareItem> parameters = new LinkedHashMap<>();
    while (!isAtEnd() && peek() == ';') {
      position++;
      skipSpaces();
      String key = key();
      BareItem parameter = new BareItem.BooleanItem(true);
      if (!isAtEnd() && peek() == '=') {
        position++;
        parameter = bareItem();
      }
      // A repeated key keeps its first position and its last value.
      parameters.put(key, parameter);
    }
    return new FieldItem(value, parameters);
  }

  private BareItem bareItem() throws Malformed {
    char first = peek();
    if (first == '-' || isDigit(first)) {
      return number();
    }
    if (first == '"') {
      return string();
    }
    if (first == '*' || isLetter(first)) {
      return token();
    }
    return switch (first) {
      case ':' -> bytes();
      case '?' -> bool();
      default -> throw new Malformed();
    };
  }

  private BareItem number() throws Malformed {
    int start = position;
    if (peek() == '-') {
      position++;
    }
    int integerDigits = skipDigits();
    if (isAtEnd() || peek() != '.') {
      if (integerDigits == 0 || integerDigits > MAX_INTEGER_DIGITS) {
        throw new Malformed();
      }
      return new BareItem.IntegerItem(Long.parseLong(text.substring(start, position)));
    }
    position++;
    int fractionDigits = skipDigits();
    if (integerDigits == 0
        || integerDigits > MAX_DIGITS_BEFORE_POINT
        || fractionDigits == 0
        || fractionDigits > MAX_FRACTION_DIGITS) {
      throw new Malformed();
    }
    return new BareItem.DecimalItem(new BigDecimal(text.substring(start, position)));
  }

  /// Advances past consecutive digits, and returns their number.
  private int skipDigits() {
    int start = position;
    while (!isAtEnd() && isDigit(text.charAt(position))) {
      position++;
    }
    return position - start;
  }

  private BareItem string() throws Malformed {
    var value = new StringBuilder();
    position++;
    while (true) {
      char next = nextChar();
      if (next == '"') {
        return new BareItem.StringItem(value.toString());
      }
      if (next == '\\') {
        next = nextChar();
        if (next != '"' && next != '\\') {
          throw new Malformed();
        }
      }
      if (next < ' ' || next > '~') {
        throw new Malformed();
      }
      value.append(next);
    }
  }

  private BareItem token() {
    int start = position++;
    while (!isAtEnd() && isTokenCharacter(text.charAt(position))) {
      position++;
    }
    return new BareItem.TokenItem(text.substring(start, position));
  }

  private BareItem bytes() throws Malformed {
    int end = text.indexOf(':', position + 1);
    if (end < 0) {
      throw new Malformed();
    }
    String base64 = text.substring(position + 1, end);
    if (!base64.chars().allMatch(StructuredFields::isBase64Character)) {
      throw new Malformed();
    }
    position = end + 1;
    return new BareItem.BytesItem(base64);
  }

  private BareItem bool() throws Malformed {
    position++;
    return switch (nextChar()) {
      case '1' -> new BareItem.BooleanItem(true);
      case '0' -> new BareItem.BooleanItem(false);
      default -> throw new Malformed();
    };
  }

  private String key() throws Malformed {
    int start = position;
    char first = nextChar();
    if (first != '*' && !isLowerCase(first)) {
      throw new Malformed();
    }
    while (!isAtEnd() && isKeyCharacter(text.charAt(position))) {
      position++;
    }
    return text.substring(start, position);
  }

  private void expect(char expected) throws Malformed {
    if (nextChar() != expected) {
      throw new Malformed();
    }
  }

  private char nextChar() throws Malformed {
    char next = peek();
    position++;
    return next;
  }

  private char peek() throws Malformed {
    if (isAtEnd()) {
      throw new Malformed();
    }
    return text.charAt(position);
  }

  private boolean isAtEnd() {
    return position >= text.length();
  }

  private void skipSpaces() {
    while (!isAtEnd() && text.charAt(position) == ' ') {
      position++;
    }
  }

  private void skipSpacesAndTabs() {
    while (!isAtEnd() && (text.charAt(position) == ' ' || text.charAt(position) == '\t')) {
      position++;
    }
  }

  private static boolean isDigit(int c) {
    return c >= '0' && c <= '9';
  }

  private static boolean isLowerCase(int c) {
    return c >= 'a' && c <= 'z';
  }

  private static boolean isLetter(int c) {
    return isLowerCase(c) || (c >= 'A' && c <= 'Z');
  }

  private static boolean isTokenCharacter(int c) {
    return isLetter(c) || isDigit(c) || c == ':' || c == '/' || TOKEN_SYMBOLS.indexOf(c) >= 0;
  }

  private static boolean isKeyCharacter(int c) {
    return isLowerCase(c) || isDigit(c) || c == '_' || c == '-' || c == '.' || c == '*';
  }

  private static boolean isBase64Character(int c) {
    return isLetter(c) || isDigit(c) || c == '+' || c == '/' || c == '=';
  }
}
