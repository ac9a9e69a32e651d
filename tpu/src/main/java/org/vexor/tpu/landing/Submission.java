package org.vexor.tpu.landing;

/// The immediate result of a submission.
public enum Submission {
  /// The transaction was accepted.
  ACCEPTED,

  /// A transaction with the same signature is pending, or was recently finalized.
  DUPLICATE,

  /// The transaction has no bytes.
  EMPTY,

  /// The transaction exceeds the 4,096 bytes of version 1 (SIMD-0385).
  TOO_LARGE,

  /// The transaction's last valid slot has passed.
  STALE,

  /// No leader is known.
  NO_TARGET,

  /// The limit of pending transactions is reached.
  FULL,

  /// The service is closed.
  CLOSED
}
