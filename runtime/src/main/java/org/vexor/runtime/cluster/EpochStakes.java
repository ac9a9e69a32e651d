package org.vexor.runtime.cluster;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.vexor.solana.Pubkey;
import org.vexor.solana.certificate.RankMap;
import org.vexor.solana.certificate.RankedValidator;

/// The stakes that weight the turbine tree. Agave uses the admitted stakes of the shred's epoch,
/// which were fixed an epoch earlier and are those of the validator set. Thread-safe.
///
/// @param configured stakes from a file, which apply to all epochs
public record EpochStakes(
    Optional<Map<Pubkey, Long>> configured, Optional<EpochFollower> follower) {
  /// The current stakes in lamports by identity; empty if there is no source.
  public Map<Pubkey, Long> current() {
    return configured.or(() -> follower.map(EpochFollower::stakes)).orElse(Map.of());
  }

  /// The epoch of a slot; 0 without an RPC node.
  public long epoch(long slot) {
    return follower.isPresent() ? follower.get().epochs().epoch(slot) : 0;
  }

  /// The stakes of an epoch in lamports by identity; empty if its validator set is unknown. Before
  /// Alpenglow, RPC has no validator sets, and the current stakes are the best approximation.
  public Optional<Map<Pubkey, Long>> of(long epoch) {
    if (configured.isPresent() || follower.isEmpty()) {
      return Optional.of(current());
    }
    EpochFollower source = follower.get();
    Optional<RankMap> ranks = source.ranks(source.epochs().firstSlot(epoch));
    if (ranks.isEmpty()
        && !(source.clusterParameters().consensus() instanceof Consensus.Alpenglow)) {
      return Optional.of(current());
    }
    return ranks.map(
        map ->
            map.validators().stream()
                .collect(Collectors.toMap(RankedValidator::identity, RankedValidator::stake)));
  }
}
