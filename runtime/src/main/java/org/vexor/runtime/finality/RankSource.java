package org.vexor.runtime.finality;

import java.util.Optional;
import java.util.OptionalLong;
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
  ///
  /// @param firstSlot the first slot of the file's epoch; used only without an RPC node
  static RankSource of(
      Optional<RankMap> file, OptionalLong firstSlot, Optional<EpochFollower> rpc) {
    return new RankSource() {
      @Override
      public Optional<RankMap> apply(long slot) {
        return file.filter(map -> covers(map.epoch(), slot))
            .or(() -> rpc.flatMap(follower -> follower.ranks(slot)));
      }

      private boolean covers(long epoch, long slot) {
        if (rpc.isPresent()) {
          return rpc.get().epochs().epoch(slot) == epoch;
        }
        // Without the epoch schedule only an upper bound is known: no cluster has longer epochs
        // than mainnet.
        Epochs mainnet = Epochs.PUBLIC_CLUSTERS;
        return firstSlot.isPresent()
            ? slot >= firstSlot.getAsLong()
                && slot - firstSlot.getAsLong() < mainnet.slotsPerEpoch()
            : mainnet.epoch(slot) <= epoch;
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
