package org.vexor.votor.pool;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.vexor.solana.bls.BlsSignature;
import org.vexor.solana.certificate.RankMap;
import org.vexor.solana.certificate.Vote;
import org.vexor.votor.message.VoteMessage;

/// Collects the validators that cast the same vote, and sums their stake. Validators are identified
/// by rank, their index in the validator set. Their signatures stay unverified until [#verify] is
/// called.
final class VoteTally {
  private final Vote vote;
  private final RankMap ranks;
  private final int shredVersion;
  private final TreeMap<Integer, VoteMessage> pending = new TreeMap<>();
  private final BitSet verifiedRanks = new BitSet();
  private Optional<BlsSignature> aggregate = Optional.empty();
  private long verifiedStake;
  private long pendingStake;

  VoteTally(Vote vote, RankMap ranks, int shredVersion) {
    this.vote = vote;
    this.ranks = ranks;
    this.shredVersion = shredVersion;
  }

  void add(int rank, VoteMessage message) {
    pending.put(rank, message);
    pendingStake += stakeOf(rank);
  }

  private long stakeOf(int rank) {
    return ranks.validators().get(rank).stake();
  }

  /// Returns the stake of all voters in lamports, verified or not.
  long claimedStake() {
    return verifiedStake + pendingStake;
  }

  /// Returns the stake of verified voters in lamports.
  long verifiedStake() {
    return verifiedStake;
  }

  Vote vote() {
    return vote;
  }

  BitSet verifiedRanks() {
    return verifiedRanks;
  }

  /// Returns the aggregate of the verified signatures.
  Optional<BlsSignature> aggregate() {
    return aggregate;
  }

  /// Verifies the pending signatures as one aggregate, and individually only if that fails. Votes
  /// with invalid signatures are discarded.
  ///
  /// @return the ranks of the validators whose signatures are invalid
  List<Integer> verify() {
    if (pending.isEmpty()) {
      return List.of();
    }
    byte[] payload = vote.payload(shredVersion);
    var signatures = new TreeMap<Integer, BlsSignature>();
    pending.forEach(
        (rank, each) -> each.signature().ifPresent(parsed -> signatures.put(rank, parsed)));
    if (!isSignedByAll(signatures, payload)) {
      signatures
          .entrySet()
          .removeIf(
              each ->
                  !each.getValue().verifies(ranks.validators().get(each.getKey()).key(), payload));
    }
    var forged = new ArrayList<>(pending.keySet());
    forged.removeAll(signatures.keySet());
    pending.clear();
    pendingStake = 0;
    var toAggregate = new ArrayList<>(signatures.values());
    aggregate.ifPresent(toAggregate::add);
    aggregate = BlsSignature.sum(toAggregate);
    signatures
        .keySet()
        .forEach(
            rank -> {
              verifiedRanks.set(rank);
              verifiedStake += stakeOf(rank);
            });
    return forged;
  }

  private boolean isSignedByAll(Map<Integer, BlsSignature> signatures, byte[] payload) {
    var signerRanks = new BitSet();
    signatures.keySet().forEach(signerRanks::set);
    return BlsSignature.sum(signatures.values())
        .flatMap(sum -> ranks.keyOf(signerRanks).map(key -> sum.verifies(key, payload)))
        .orElse(false);
  }
}
