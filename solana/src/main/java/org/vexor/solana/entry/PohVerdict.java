package org.vexor.solana.entry;

/// The result of verifying an entry's hash.
public enum PohVerdict {
  /// The hash follows from the previous entry.
  VALID,
  /// The hash is wrong, or the entry exceeds the hash limit.
  INVALID,
  /// The previous hash is unknown. Verification continues from this entry's hash.
  UNKNOWN_START
}
