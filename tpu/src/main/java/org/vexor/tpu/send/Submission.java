package org.vexor.tpu.send;

/// The immediate result of a submission.
public enum Submission {
  /// The transaction was accepted. The listener will receive its [StopReason].
  ACCEPTED,

  /// A transaction with the same signature is pending, or was recently delivered or has recently
  /// landed.
  DUPLICATE,

  /// The transaction has no bytes.
  EMPTY,

  /// The transaction exceeds [TransactionSender#MAX_TRANSACTION_BYTES].
  TOO_LARGE,

  /// The transaction's last valid slot has passed.
  STALE,

  /// The request names no target, and no leader is known.
  NO_TARGET,

  /// The limit of pending transactions is reached.
  FULL,

  /// The sender is closed.
  CLOSED
}
