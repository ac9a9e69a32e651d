package org.vexor.masque.ip.proxy;

import java.util.Locale;

/// Why a packet went no further.
public enum IpDrop {
  /// No whole IP packet.
  MALFORMED,
  /// From an address that its client does not have.
  BAD_SOURCE,
  /// To where no route was advertised.
  NO_ROUTE,
  /// To an address that the policy denies.
  PROHIBITED,
  /// Its hop limit was used up.
  HOP_LIMIT,
  /// Above what a client may send.
  RATE,
  /// Larger than what the way to its client carries.
  TOO_BIG,
  /// To an address that no client has now.
  NOBODY,
  /// More than waits on the way to an event loop.
  QUEUE_FULL,
  /// The destination has never responded, and the `unanswered` limit is reached.
  UNANSWERED;

  /// For metrics.
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
