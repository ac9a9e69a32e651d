package org.vexor.votor.pool;

/// The result of adding a vote or certificate to the pool.
public enum PoolVerdict {
  /// Accepted. A vote's signature may be verified later.
  TAKEN,

  /// A duplicate, which was not verified again.
  KNOWN,

  /// The slot is at or below the finalized root.
  TOO_OLD,

  /// The slot is too far ahead of the highest certified slot.
  TOO_NEW,

  /// From another cluster, or from before a cluster restart.
  WRONG_SHRED_VERSION,

  /// The validator set of the slot's epoch is unknown.
  NO_RANKS,

  /// The sender has no stake in its slot's epoch.
  NOT_STAKED,

  /// The claimed rank is not the sender's.
  WRONG_RANK,

  /// Conflicts with an earlier vote of the sender.
  CONTRADICTING,

  /// The signature or the signer bitmap is invalid.
  FORGED,

  /// The certificate's signers are below its stake threshold.
  TOO_LITTLE_STAKE;

  /// Returns whether the sender should be banned: no honest node sends such a message, even late or
  /// twice.
  public boolean isOffence() {
    return switch (this) {
      case WRONG_RANK, FORGED, TOO_LITTLE_STAKE, WRONG_SHRED_VERSION -> true;
      default -> false;
    };
  }
}
