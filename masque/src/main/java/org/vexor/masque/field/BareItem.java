package org.vexor.masque.field;

import java.math.BigDecimal;

/// A bare item of a Structured Field, which is a value without parameters (RFC 9651 §3.3).
/// `toString` returns the serialized form.
public sealed interface BareItem {
  /// An integer of up to 15 digits.
  record IntegerItem(long value) implements BareItem {
    @Override
    public String toString() {
      return Long.toString(value);
    }
  }

  /// A decimal with up to three fractional digits.
  record DecimalItem(BigDecimal value) implements BareItem {
    @Override
    public String toString() {
      return value.toPlainString();
    }
  }

  /// A string of printable ASCII characters.
  record StringItem(String value) implements BareItem {
    public StringItem {
      for (int i = 0; i < value.length(); i++) {
        if (value.charAt(i) < ' ' || value.charAt(i) > '~') {
          throw new IllegalArgumentException(
              "a structured field string cannot contain character " + (int) value.charAt(i));
        }
      }
    }

    @Override
    public String toString() {
      return '"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
  }

  /// A token, which is a short word without quotes.
  record TokenItem(String value) implements BareItem {
    @Override
    public String toString() {
      return value;
    }
  }

  /// A byte sequence, in base64.
  record BytesItem(String base64) implements BareItem {
    @Override
    public String toString() {
      return ':' + base64 + ':';
    }
  }

  /// A boolean.
  record BooleanItem(boolean value) implements BareItem {
    @Override
    public String toString() {
      return value ? "?1" : "?0";
    }
  }
}
