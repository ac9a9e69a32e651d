package org.vexor.tpu.landing;

/// Why a `SendTransactionService` stopped tracking a transaction, or never began. Every submission
/// is counted once, except the duplicate of a pending or recently finalized transaction.
public enum EndReason {
  /// It was finalized without an execution error.
  SUCCEEDED,

  /// It was finalized with an execution error.
  FAILED,

  /// Its blockhash expired or its durable nonce was used, and it is in no block.
  EXPIRED,

  /// The submission was refused.
  REJECTED,

  /// It was sent only once, because the pool was full or its inclusion cannot be observed.
  SENT_ONCE,

  /// The pool was full, and its client had the most transactions in it. It is still sent once.
  EVICTED,

  /// There is no RPC node, and it is in a block on which the cluster has built.
  INCLUDED,

  /// It was resent for 150 blocks, but its expiry cannot be shown: it has a durable nonce, there is
  /// no RPC node, or there were no shreds and its blockhash was never seen valid.
  RETRIES_EXHAUSTED,

  /// It can no longer land, but was not observed throughout its lifetime, and so may have landed.
  NO_HISTORY,

  /// No RPC node reported its result before the timeout.
  TIMED_OUT,

  /// The service was closed.
  CLOSED
}
