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

/// The validators that cast one particular vote. Their signatures stay unverified until [#prove] is
/// called.
final class VoteTally {
  private final Vote vote;
  private final RankMap ranks;
  private final int shredVersion;
  private final TreeMap<Integer, VoteMessage> waiting = new TreeMap<>();
  private final BitSet proved = new BitSet();
  private Optional<BlsSignature> sum = Optional.empty();
  private long provedStake;
  private long waitingStake;

  VoteTally(Vote vote, RankMap ranks, int shredVersion) {
    this.vote = vote;
    this.ranks = ranks;
    this.shredVersion = shredVersion;
  }

  void add(int rank, VoteMessage message) {
    waiting.put(rank, message);
    waitingStake += stakeOf(rank);
  }

  private long stakeOf(int rank) {
    return ranks.validators().get(rank).stake();
  }

  /// Returns the stake of all voters in lamports, verified or not.
  long claimedStake() {
    return provedStake + waitingStake;
  }

  /// Returns the stake of verified voters in lamports.
  long provedStake() {
    return provedStake;
  }

  Vote vote() {
    return vote;
  }

  BitSet proved() {
    return proved;
  }

  /// Returns the aggregate of the verified signatures.
  Optional<BlsSignature> sum() {
    return sum;
  }

  /// Verifies the pending signatures as one aggregate, and individually only if that fails.
  ///
  /// @return the ranks with invalid signatures, whose votes are discarded
  List<Integer> prove() {
    if (waiting.isEmpty()) {
      return List.of();
    }
    byte[] payload = vote.payload(shredVersion);
    var signatures = new TreeMap<Integer, BlsSignature>();
    waiting.forEach((rank, each) -> each.signature().ifPresent(good -> signatures.put(rank, good)));
    if (!isSignedByAll(signatures, payload)) {
      signatures
          .entrySet()
          .removeIf(
              each ->
                  !each.getValue().verifies(ranks.validators().get(each.getKey()).key(), payload));
    }
    var forged = new ArrayList<>(waiting.keySet());
    forged.removeAll(signatures.keySet());
    waiting.clear();
    waitingStake = 0;
    var sums = new ArrayList<>(signatures.values());
    sum.ifPresent(sums::add);
    sum = BlsSignature.sum(sums);
    signatures
        .keySet()
        .forEach(
            rank -> {
              proved.set(rank);
              provedStake += stakeOf(rank);
            });
    return forged;
  }

  private boolean isSignedByAll(Map<Integer, BlsSignature> signatures, byte[] payload) {
    var who = new BitSet();
    signatures.keySet().forEach(who::set);
    return BlsSignature.sum(signatures.values())
        .flatMap(all -> ranks.keyOf(who).map(key -> all.verifies(key, payload)))
        .orElse(false);
  }
}
