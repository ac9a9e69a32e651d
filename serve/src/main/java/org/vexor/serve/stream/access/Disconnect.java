package org.vexor.serve.stream.access;

/// Why the node ended a subscription.
public enum Disconnect {
  /// The subscriber fell so far behind that its next events were no longer available.
  LAGGED,
  /// The client read nothing for two minutes.
  STALLED,
  /// The subscriber's client used the most when the memory budget of all queues was exceeded.
  MEMORY,
  /// Blocks were missing, and the subscription either could not report a gap or had to be free of
  /// gaps.
  GAP,
  /// Lookup tables, the ledger or finality were unavailable.
  UNAVAILABLE,
  /// A request was invalid, was not supported, or exceeded a limit.
  REFUSED,

  /// The client's token was removed from the token file.
  REVOKED,

  /// The node is shutting down.
  SHUTDOWN
}
