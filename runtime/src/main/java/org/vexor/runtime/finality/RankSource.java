package org.vexor.runtime.finality;

import java.util.Optional;
import java.util.function.LongFunction;
import org.vexor.runtime.cluster.EpochFollower;
import org.vexor.solana.Epochs;
import org.vexor.solana.certificate.RankMap;

/// The validator sets that certificates are verified against. Thread-safe and non-blocking.
public interface RankSource extends LongFunction<Optional<RankMap>> {
  /// Why a missing validator set is not expected soon; empty if it is being fetched.
  default Optional<String> failure() {
    return Optional.empty();
  }

  /// Returns a source that uses the file's validator set for its epoch, and the RPC node's for all
  /// others.
  static RankSource of(Optional<RankMap> file, Optional<EpochFollower> rpc) {
    return new RankSource() {
      @Override
      public Optional<RankMap> apply(long slot) {
        // Without the epoch schedule only an upper bound is known: no cluster has longer epochs
        // than the public ones.
        return file.filter(
                map ->
                    rpc.isPresent()
                        ? rpc.get().epochs().epoch(slot) == map.epoch()
                        : Epochs.PUBLIC_CLUSTERS.epoch(slot) <= map.epoch())
            .or(() -> rpc.flatMap(follower -> follower.ranks(slot)));
      }

      @Override
      public Optional<String> failure() {
        return rpc.isPresent()
            ? rpc.get().ranksFailure()
            : Optional.of(
                file.map(map -> "--rank-map covers only epoch " + map.epoch())
                    .orElse("neither --rpc nor --rank-map is set"));
      }
    };
  }
}
