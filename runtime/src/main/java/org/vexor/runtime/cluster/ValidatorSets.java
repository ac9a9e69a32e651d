package org.vexor.runtime.cluster;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.vexor.runtime.status.NodeLog;
import org.vexor.solana.Epochs;
import org.vexor.solana.bls.BlsLibrary;
import org.vexor.solana.certificate.RankMap;
import org.vexor.solana.rpc.RankMapRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcException;
import org.vexor.tpu.leader.EpochCache;

/// The validator sets of recent epochs and of the next. One thread refreshes; reads are
/// thread-safe.
final class ValidatorSets {
  private static final long UNSUPPORTED_RETRY_NS = TimeUnit.SECONDS.toNanos(30);

  private final NodeLog log;
  private final String source;
  private final EpochCache<RankMap, RpcException> cache;
  private final LongSupplier clockNs;
  private final Optional<String> blsFault =
      BlsLibrary.fault().map(reason -> "the BLS library did not load: " + reason);
  private long attemptNs;
  private boolean warned;
  private volatile boolean unsupported;
  private volatile Optional<String> failure = blsFault;

  ValidatorSets(RpcClient client, Epochs epochs, LongSupplier clockNs, NodeLog log) {
    this.log = log.named("finality");
    var rpc = new RankMapRpc(client);
    this.source = client.name();
    this.clockNs = clockNs;
    this.cache =
        new EpochCache<>(
            epoch -> rpc.rankMap(epochs.firstSlot(epoch)).filter(map -> map.epoch() == epoch),
            clockNs);
  }

  /// Fetches the sets of `epoch` and the next, and one missing set back to `oldest`.
  ///
  /// @return whether more history may be available at once
  boolean refresh(long oldest, long epoch, Consensus consensus) {
    if (blsFault.isPresent()
        || (unsupported && clockNs.getAsLong() - attemptNs < UNSUPPORTED_RETRY_NS)) {
      return false;
    }
    attemptNs = clockNs.getAsLong();
    try {
      boolean hasCurrent = cache.load(epoch);
      failure =
          hasCurrent
              ? Optional.empty()
              : Optional.of(source + " has no validator set for epoch " + epoch);
      unsupported = false;
      boolean more = cache.backfill(oldest, epoch - 1);
      boolean _ = cache.load(epoch + 1);
      warned = false;
      return more;
    } catch (RpcException e) {
      unsupported = e.code() == RpcException.METHOD_NOT_FOUND;
      if (unsupported || e.code() == RpcException.NO_RESPONSE || cache.get(epoch).isEmpty()) {
        failure = Optional.of(String.valueOf(e.getMessage()));
      }
      if (unsupported && !warned && !(consensus instanceof Consensus.Tower)) {
        warned = true;
        log.warn("cannot fetch validator sets to verify finality: " + e.getMessage());
      }
      return false;
    }
  }

  void evictBefore(long epoch) {
    cache.evictBefore(epoch);
  }

  Optional<RankMap> get(long epoch) {
    return cache.get(epoch);
  }

  Optional<String> failure() {
    return failure;
  }

  /// Whether the RPC node supports neither the current nor the legacy method for validator sets.
  boolean isUnsupported() {
    return unsupported;
  }
}
