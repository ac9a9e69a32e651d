package org.vexor.runtime.cluster;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.vexor.solana.rpc.RpcException;

/// One value per epoch, fetched from an RPC node. One thread fetches; reads are thread-safe.
final class EpochCache<T> {
  private static final long HISTORY_RETRY_NS = TimeUnit.SECONDS.toNanos(30);

  /// Fetches the value of an epoch; empty if the RPC node does not have it.
  interface Source<T> {
    Optional<T> fetch(long epoch) throws RpcException;
  }

  private final Source<T> source;
  private final LongSupplier clockNs;
  private final ConcurrentSkipListMap<Long, T> byEpoch = new ConcurrentSkipListMap<>();
  private long unavailableEpoch = -1;
  private long unavailableAtNs;

  EpochCache(Source<T> source, LongSupplier clockNs) {
    this.source = source;
    this.clockNs = clockNs;
  }

  Optional<T> get(long epoch) {
    return Optional.ofNullable(byEpoch.get(epoch));
  }

  /// All values, newest first.
  List<T> values() {
    return List.copyOf(byEpoch.descendingMap().values());
  }

  /// Fetches an epoch unless it is cached, and returns whether it is cached now.
  boolean load(long epoch) throws RpcException {
    if (!byEpoch.containsKey(epoch)) {
      source.fetch(epoch).ifPresent(value -> byEpoch.put(epoch, value));
    }
    return byEpoch.containsKey(epoch);
  }

  /// Fetches the newest missing epoch of a range, and returns whether one was added. An RPC node
  /// that has purged an epoch has purged the older ones too, so these are not requested.
  boolean backfill(long oldest, long newest) throws RpcException {
    long epoch = newest;
    while (epoch >= oldest && byEpoch.containsKey(epoch)) {
      epoch--;
    }
    long nowNs = clockNs.getAsLong();
    if (epoch < oldest
        || (epoch == unavailableEpoch && nowNs - unavailableAtNs < HISTORY_RETRY_NS)) {
      return false;
    }
    try {
      if (load(epoch)) {
        return true;
      }
    } catch (RpcException e) {
      // Some providers report a purged epoch as an error instead of null.
      if (e.code() == RpcException.NO_ANSWER) {
        throw e;
      }
    }
    unavailableEpoch = epoch;
    unavailableAtNs = nowNs;
    return false;
  }

  void evictBefore(long epoch) {
    byEpoch.headMap(epoch).clear();
  }
}
