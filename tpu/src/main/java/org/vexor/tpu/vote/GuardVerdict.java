package org.vexor.tpu.vote;

/// The result of the double-vote check.
public enum GuardVerdict {
  /// Recorded; it may be sent.
  ADMITTED,
  /// The last vote was for a later slot.
  LOWER_SLOT,
  /// There was already a vote for this slot.
  SAME_SLOT,
  /// Its root is missing, or below that of the last vote.
  LOWER_ROOT,
  /// Its tower is empty.
  NO_SLOT
}
