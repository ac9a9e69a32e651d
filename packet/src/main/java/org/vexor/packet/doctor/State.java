package org.vexor.packet.doctor;

import java.util.Locale;

/// The severity of a [Finding].
public enum State {
  /// As expected, or irrelevant.
  OK,
  /// It works, but could be faster or safer.
  WARN,
  /// It prevents the use of a better backend or transport.
  PROBLEM,
  /// The check could not be performed.
  UNKNOWN;

  /// Returns the name used in text and JSON.
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
