package org.vexor.tpu.send;

/// Why a sender stopped sending a transaction. Each accepted transaction ends exactly once.
public enum StopReason {
  /// The transaction was reported as included in a block, with [TransactionSender#landed].
  LANDED,

  /// The transaction's last valid slot passed, or [TransactionSender#expire] was called for it.
  EXPIRED,

  /// The transaction was pending for longer than [SenderOptions#transactionTimeout].
  TIMED_OUT,

  /// The transaction was sent without retries, and at least one leader acknowledged it.
  DELIVERED,

  /// The transaction was sent without retries, and no leader acknowledged it.
  UNDELIVERED,

  /// The transaction was cancelled with [TransactionSender#cancel], or gave way to another client's
  /// at the limit of pending transactions.
  CANCELLED,

  /// The sender was closed.
  CLOSED
}
