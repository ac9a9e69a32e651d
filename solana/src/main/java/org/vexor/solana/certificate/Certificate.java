package org.vexor.solana.certificate;

import java.util.BitSet;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.vexor.solana.Hash;
import org.vexor.solana.bls.BlsPublicKey;
import org.vexor.solana.bls.BlsSignature;
import org.vexor.solana.certificate.CertificateCheck.Verdict;

/// An Alpenglow certificate: an aggregate signature over the votes of many validators. It is
/// unverified until [#check] succeeds.
///
/// @param blockId present for the types that refer to a block
@API(status = API.Status.STABLE)
public record Certificate(
    CertificateKind kind,
    long slot,
    Optional<Hash> blockId,
    BlsSignature signature,
    Signers signers) {
  /// @throws IllegalArgumentException if `blockId` does not match the type
  public Certificate {
    if (kind.hasBlockId() != blockId.isPresent()) {
      throw new IllegalArgumentException(
          kind + (kind.hasBlockId() ? " needs a block id" : " must not have a block id"));
    }
  }

  /// Aggregates votes into a certificate, without checking their stake.
  ///
  /// @param votes the signatures of the primary vote type, by rank
  /// @param fallbacks the signatures of the fallback vote type, by rank
  /// @throws IllegalArgumentException if there are no votes, or a rank is in both maps
  public static Certificate sum(
      CertificateKind kind,
      long slot,
      Optional<Hash> blockId,
      Map<Integer, BlsSignature> votes,
      Map<Integer, BlsSignature> fallbacks) {
    BlsSignature sum =
        BlsSignature.sum(
                Stream.concat(votes.values().stream(), fallbacks.values().stream()).toList())
            .orElseThrow(
                () -> new IllegalArgumentException("a certificate needs at least one vote"));
    return new Certificate(kind, slot, blockId, sum, Signers.of(ranks(votes), ranks(fallbacks)));
  }

  private static BitSet ranks(Map<Integer, ?> votes) {
    var ranks = new BitSet();
    votes.keySet().forEach(ranks::set);
    return ranks;
  }

  /// Returns the certified block, or empty for a type that refers only to the slot.
  public Optional<BlockRef> block() {
    return blockId.map(id -> new BlockRef(slot, id));
  }

  /// Verifies the stake threshold and the aggregate signature.
  ///
  /// @param ranks the validator set of the slot's epoch
  /// @param shredVersion the cluster's shred version
  public CertificateCheck check(RankMap ranks, int shredVersion) {
    BitSet votes = signers.votes();
    BitSet fallbacks = signers.fallbacks();
    if (signers.length() > ranks.validators().size()) {
      return new CertificateCheck(Verdict.UNKNOWN_RANK, 0);
    }
    if (!fallbacks.isEmpty() && kind.fallbacks().isEmpty()) {
      return new CertificateCheck(Verdict.WRONG_VOTES, 0);
    }
    long stake = ranks.stakeOf(votes) + ranks.stakeOf(fallbacks);
    if (!kind.isReached(stake, ranks.totalStake())) {
      return new CertificateCheck(Verdict.TOO_LITTLE_STAKE, stake);
    }
    byte[] primaryPayload = new Vote(kind.votes(), slot, blockId).payload(shredVersion);
    byte[] fallbackPayload =
        kind.fallbacks()
            .map(other -> new Vote(other, slot, blockId).payload(shredVersion))
            .orElse(primaryPayload);
    boolean signed =
        signedBy(ranks.keyOf(votes), primaryPayload, ranks.keyOf(fallbacks), fallbackPayload);
    return new CertificateCheck(signed ? Verdict.VALID : Verdict.FORGED, stake);
  }

  private boolean signedBy(
      Optional<BlsPublicKey> primaryKey,
      byte[] primaryPayload,
      Optional<BlsPublicKey> fallbackKey,
      byte[] fallbackPayload) {
    if (primaryKey.isPresent() && fallbackKey.isPresent()) {
      return signature.verifies(
          primaryKey.get(), primaryPayload, fallbackKey.get(), fallbackPayload);
    }
    return primaryKey.isPresent()
        ? signature.verifies(primaryKey.get(), primaryPayload)
        : fallbackKey.isPresent() && signature.verifies(fallbackKey.get(), fallbackPayload);
  }

  @Override
  public String toString() {
    return kind + " " + slot + blockId.map(id -> " " + id).orElse("") + " by " + signers.count();
  }
}
