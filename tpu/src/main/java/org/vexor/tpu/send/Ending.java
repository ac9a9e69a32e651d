package org.vexor.tpu.send;

/// Why a sender stopped sending a transaction. Each accepted transaction ends exactly once.
public enum Ending {
  /// [TransactionSender#landed] was called for it.
  LANDED,

  /// Its last valid slot passed.
  EXPIRED,

  /// [SenderOptions#giveUpAfter] passed.
  TIMED_OUT,

  /// It was sent without retries, and at least one leader acknowledged it.
  DELIVERED,

  /// It was sent without retries, and no leader acknowledged it.
  UNDELIVERED,

  /// [TransactionSender#cancel] was called for it.
  CANCELLED,

  /// The sender was closed.
  CLOSED
}
