package org.vexor.masque.datagram;

/// The outcome for a received HTTP Datagram.
public enum DatagramOutcome {
  /// Delivered to its request.
  DELIVERED,
  /// Buffered for a request that has not arrived yet. The datagram is counted a second time when it
  /// is delivered or dropped.
  HELD,
  /// Dropped, because its request has ended.
  FINISHED,
  /// The request does not accept datagrams, so its stream must be aborted (RFC 9297 §2).
  NOT_ALLOWED,
  /// Dropped, because the buffer for datagrams that arrive before their request is full.
  EARLY_FULL,
  /// Dropped from the buffer, because its request did not arrive in time or the connection closed.
  EARLY_EXPIRED,
  /// The quarter stream ID is missing or invalid, which is a connection error.
  MALFORMED
}
