package org.vexor.masque.datagram;

/// The outcome for a received HTTP Datagram.
public enum DatagramFate {
  /// Delivered to its request.
  DELIVERED,
  /// Buffered for a request that has not arrived yet; counted again under its final outcome.
  HELD,
  /// Dropped, because its request has ended.
  FINISHED,
  /// The request does not accept datagrams, so its stream must be aborted (RFC 9297 §2).
  NOT_ALLOWED,
  /// Dropped, because the buffer for datagrams that arrive before their request is full.
  EARLY_FULL,
  /// Dropped, because its request did not arrive in time.
  EARLY_EXPIRED,
  /// The quarter stream ID is missing or invalid, which is a connection error.
  MALFORMED
}
