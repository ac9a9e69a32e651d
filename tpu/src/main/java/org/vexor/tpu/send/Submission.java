package org.vexor.tpu.send;

/// The immediate result of a submission.
public enum Submission {
  /// Accepted; its ending will be reported.
  ACCEPTED,

  /// The same signature is pending, or was delivered recently.
  DUPLICATE,

  /// The transaction has no bytes.
  EMPTY,

  /// It exceeds [TransactionSender#MAX_TRANSACTION_BYTES].
  TOO_LARGE,

  /// Its last valid slot has passed.
  STALE,

  /// It has no target, and no leader is known.
  NO_TARGET,

  /// The limit of pending transactions is reached.
  FULL,

  /// The sender is closed.
  CLOSED
}
