package org.vexor.solana.vote;

/// The reason why a vote program instruction could not be parsed as a vote.
public enum VoteRefusal {
  /// An instruction other than TowerSync and TowerSyncSwitch.
  OTHER_INSTRUCTION,
  /// The data is truncated, has trailing bytes, or is invalidly encoded.
  MALFORMED,
  /// There are more than [TowerSync#MAXIMUM_LOCKOUTS] lockouts.
  TOO_MANY_LOCKOUTS,
  /// The sum of the slot offsets overflows 64 bits.
  SLOT_OVERFLOW,
  /// The index of the vote account or of the voter is missing or out of range.
  ACCOUNTS
}
