package org.vexor.votor.pool;

import org.apiguardian.api.API;

/// The result of adding a vote or certificate to the pool.
@API(status = API.Status.STABLE)
public enum PoolVerdict {
  /// The message was accepted. If it is a vote, its signature may not have been verified yet.
  TAKEN,

  /// The message is a duplicate, and was not verified again.
  KNOWN,

  /// The message's slot is at or below the last finalized slot.
  TOO_OLD,

  /// The vote's slot is too far ahead of the highest slot that has a certificate.
  TOO_NEW,

  /// The message has another shred version: it is from another cluster, or from before a cluster
  /// restart.
  WRONG_SHRED_VERSION,

  /// The validator set of the slot's epoch is unknown.
  NO_RANKS,

  /// The sender has no stake in the epoch of the vote's slot.
  NOT_STAKED,

  /// The rank (index in the validator set) in the vote is not the sender's.
  WRONG_RANK,

  /// The vote conflicts with an earlier vote from the same sender.
  CONTRADICTING,

  /// The signature or the signer bitmap is invalid.
  FORGED,

  /// The certificate's signers have less stake than its type requires.
  TOO_LITTLE_STAKE;

  /// Returns whether the sender should be banned. That is the case for results that no message from
  /// an honest node can cause, even if it arrives late or twice.
  public boolean isOffence() {
    return switch (this) {
      case WRONG_RANK, FORGED, TOO_LITTLE_STAKE, WRONG_SHRED_VERSION -> true;
      default -> false;
    };
  }
}
