package org.vexor.localnet.chain;

/// The outcome of a transaction that reached a leader.
public enum LeaderPoolCount {
  /// Included in a block.
  INCLUDED,
  /// Already included; it was sent to two leaders, or resent.
  DUPLICATE,
  /// Not a valid transaction.
  MALFORMED,
  /// A signature is invalid.
  BAD_SIGNATURE,
  /// Its fee cannot be paid, or its compute budget or an address table lookup is invalid.
  UNPAID,
  /// Its blockhash is not among the last 150.
  OLD_BLOCKHASH,
  /// The leader's pool was full.
  POOL_FULL
}
