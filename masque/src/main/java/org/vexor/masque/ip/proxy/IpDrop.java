package org.vexor.masque.ip.proxy;

import java.util.Locale;

/// Why the proxy dropped an IP packet.
public enum IpDrop {
  /// Not a valid IP packet.
  MALFORMED,
  /// The source address is not assigned to the client.
  BAD_SOURCE,
  /// No advertised route matches.
  NO_ROUTE,
  /// The access policy denies it.
  PROHIBITED,
  /// The hop limit expired.
  HOP_LIMIT,
  /// The client's rate limit is exceeded.
  RATE,
  /// It exceeds the MTU of the client's tunnel.
  TOO_BIG,
  /// No client holds the destination address.
  NOBODY,
  /// A queue towards the client is full.
  QUEUE_FULL,
  /// The destination has never responded, and the `unanswered` limit is reached.
  UNANSWERED;

  /// The name in metrics.
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
