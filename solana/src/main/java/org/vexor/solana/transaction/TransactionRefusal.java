package org.vexor.solana.transaction;

import org.apiguardian.api.API;

/// The reason why a transaction failed [TransactionView#parse] or [TransactionView#sanitize].
@API(status = API.Status.STABLE)
public enum TransactionRefusal {
  /// Success.
  NONE,
  /// The input ends before the transaction does.
  TRUNCATED,
  /// A ShortVec length is not canonically encoded.
  LENGTH_NOT_CANONICAL,
  /// A ShortVec length does not fit 16 bits.
  LENGTH_TOO_LARGE,
  /// The message has a version other than legacy, 0 or 1.
  UNKNOWN_VERSION,
  /// There are bytes after the transaction.
  TRAILING_BYTES,
  /// The serialized size is over the limit of its version: 1232 bytes, or 4096 for version 1.
  TOO_LONG,
  /// The number of signatures is not the number the message requires, or is zero.
  SIGNATURE_COUNT,
  /// More signatures are required, or more accounts declared read-only, than there are accounts.
  TOO_FEW_ACCOUNTS,
  /// Every signer is read-only, so there is no fee payer.
  NO_WRITABLE_SIGNER,
  /// There are more than 256 accounts, or more than 255 in one instruction.
  TOO_MANY_ACCOUNTS,
  /// There are more than 64 instructions.
  TOO_MANY_INSTRUCTIONS,
  /// An instruction's program is the fee payer, comes from a lookup table, or does not exist.
  PROGRAM_INDEX,
  /// An instruction's account index is out of range.
  ACCOUNT_INDEX,
  /// An address table lookup loads no account.
  EMPTY_LOOKUP,
  /// An account key appears twice.
  DUPLICATE_ACCOUNT,
  /// Version 1's configuration has an unknown bit, only half of the priority fee, or a heap size
  /// that is not a multiple of 1 KiB between 32 and 256 KiB.
  CONFIG_MASK
}
