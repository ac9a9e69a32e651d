package org.vexor.tpu.server;

/// An event that a TPU server counts.
public enum ServerEvent {
  /// A staked connection was admitted.
  STAKED,

  /// An unstaked connection was admitted.
  UNSTAKED,

  /// A connection was refused with QUIC application close code 4, because its identity or IP
  /// address has too many connections.
  TOO_MANY,

  /// A connection was refused with close code 2, because the server admits no unstaked clients, and
  /// the client either has no stake or too little for the full table of staked connections.
  DISALLOWED,

  /// A connection was closed with close code 1 to make space for a new one.
  EVICTED,

  /// An admitted connection was closed, for any reason.
  ENDED,

  /// A transaction was passed to the receiver.
  RECEIVED,

  /// A stream was empty. Its connection is closed with close code 5 (invalid stream).
  EMPTY,

  /// A stream exceeded the maximum transaction size. Its connection is closed with close code 5
  /// (invalid stream).
  TOO_LARGE,

  /// The client reset a stream.
  RESET,

  /// A stream timed out before all of its bytes arrived.
  TOO_SLOW,

  /// A client used up its stream quota, and had to wait for the next 100 ms throttling window.
  THROTTLED
}
