package org.vexor.tpu.send;

/// Why a delivery attempt failed. The transaction may still reach other targets, or be retried.
public enum LossReason {
  /// The target's queue was full.
  QUEUE_FULL,

  /// No connection was established in time.
  NO_CONNECTION,

  /// The leader did not acknowledge the stream, although it responded otherwise.
  UNACKNOWLEDGED,

  /// The connection closed before the acknowledgement. The transaction may have arrived
  /// nevertheless.
  CONNECTION_LOST,

  /// The leader aborted the stream with a QUIC STOP_SENDING frame.
  STOPPED,

  /// The leader closed the connection because of an invalid stream (close code 5) while this
  /// attempt was in flight.
  INVALID,

  /// While this attempt was queued, the transaction ended or was paused, or the leader filter
  /// excluded the target. Nothing was sent.
  NO_LONGER_WANTED,

  /// The sender was closed.
  CLOSED
}
