package org.vexor.packet.doctor;

import java.util.Locale;

/// The severity of a [Finding], which is the result of one diagnostic check.
public enum State {
  /// The checked item is as expected, or has no effect on this host.
  OK,
  /// The checked item works, but could be faster or safer.
  WARN,
  /// The checked item prevents the use of at least one packet I/O backend, such as AF_XDP, or of a
  /// network transport.
  PROBLEM,
  /// The check could not be performed.
  UNKNOWN;

  /// Returns the name used in text and JSON.
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
