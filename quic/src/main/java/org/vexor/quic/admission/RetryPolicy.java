package org.vexor.quic.admission;

/// When a client must validate its address with a Retry before the server keeps state for it.
public enum RetryPolicy {
  /// For every new connection, at the cost of one round trip.
  ALWAYS,

  /// While half of the handshake limit is in use, or the client exceeds a limit.
  UNDER_LOAD
}
