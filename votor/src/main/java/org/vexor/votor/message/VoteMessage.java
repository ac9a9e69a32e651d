package org.vexor.votor.message;

import java.util.Optional;
import java.util.OptionalInt;
import org.vexor.solana.bls.BlsSignature;
import org.vexor.solana.certificate.Vote;

/// A received vote whose signature is not yet parsed. Immutable.
public final class VoteMessage implements VotorMessage {
  private final Vote vote;
  private final byte[] signature;
  private final OptionalInt rank;
  private final int shredVersion;

  VoteMessage(Vote vote, byte[] ownedSignature, OptionalInt rank, int shredVersion) {
    this.vote = vote;
    this.signature = ownedSignature;
    this.rank = rank;
    this.shredVersion = shredVersion;
  }

  /// Returns the vote.
  public Vote vote() {
    return vote;
  }

  /// Returns the voter's claimed rank, or empty if the voter is identified by its connection.
  public OptionalInt rank() {
    return rank;
  }

  /// Parses the signature, without verifying it, in about 0.1 ms. Empty if it is malformed.
  public Optional<BlsSignature> signature() {
    return BlsSignature.parse(signature);
  }

  @Override
  public long slot() {
    return vote.slot();
  }

  @Override
  public int shredVersion() {
    return shredVersion;
  }

  @Override
  public String toString() {
    return vote.toString();
  }
}
