package org.vexor.tpu.server;

/// An event that a TPU server counts.
public enum ServerEvent {
  /// A staked connection was admitted.
  STAKED,

  /// An unstaked connection was admitted.
  UNSTAKED,

  /// A connection was refused with code 4: too many from one identity or address.
  TOO_MANY,

  /// A connection was refused with code 2: unstaked clients are not served.
  DISALLOWED,

  /// A connection was evicted with code 1.
  EVICTED,

  /// An admitted connection was closed, for any reason.
  ENDED,

  /// A transaction was passed to the receiver.
  RECEIVED,

  /// A stream was empty; its connection is closed with code 5.
  EMPTY,

  /// A stream exceeded the maximum transaction size; its connection is closed with code 5.
  TOO_LARGE,

  /// The client reset a stream.
  RESET,

  /// A stream timed out before its end.
  TOO_SLOW,

  /// A client used up its quota, and had to wait for the next window.
  THROTTLED
}
