package org.vexor.tpu.vote;

/// The result of the double-vote check.
public enum GuardVerdict {
  /// The vote was recorded and may be sent.
  ADMITTED,
  /// Refused: the last recorded vote was for a later slot.
  LOWER_SLOT,
  /// Refused: a vote for this slot is already recorded.
  SAME_SLOT,
  /// Refused: the last recorded vote had a root, and this vote's root is missing or lower.
  LOWER_ROOT,
  /// Refused: the vote's tower contains no slot.
  NO_SLOT
}
