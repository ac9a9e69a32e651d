package org.vexor.tpu.send;

/// Why a delivery attempt failed. The transaction may still reach other targets, or be retried.
public enum LossReason {
  /// The target's queue was full.
  QUEUE_FULL,

  /// No connection was established in time.
  NO_CONNECTION,

  /// Its last valid slot passed while it waited for stream credit.
  STALE,

  /// The connection closed before the acknowledgement; it may have arrived.
  CONNECTION_LOST,

  /// The leader sent STOP_SENDING.
  STOPPED,

  /// The leader closed the connection for an invalid stream (code 5) while this one was in flight.
  INVALID,

  /// It landed or ended while it was queued.
  NO_LONGER_WANTED,

  /// The sender was closed.
  CLOSED
}
