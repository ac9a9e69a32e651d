package org.vexor.tpu.leader;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.vexor.solana.rpc.RpcException;

/// One value per epoch, fetched from an RPC node. One thread fetches; reads are thread-safe.
///
/// @param <E> the exception of the source
public final class EpochCache<T, E extends IOException> {
  private static final long HISTORY_RETRY_NS = TimeUnit.SECONDS.toNanos(30);

  /// Fetches the value of an epoch; empty if the RPC node does not have it.
  public interface Source<T, E extends IOException> {
    Optional<T> fetch(long epoch) throws E;
  }

  private final Source<T, E> source;
  private final LongSupplier clockNs;
  private final ConcurrentSkipListMap<Long, T> byEpoch = new ConcurrentSkipListMap<>();
  private long unavailableEpoch = -1;
  private long unavailableAtNs;

  public EpochCache(Source<T, E> source, LongSupplier clockNs) {
    this.source = source;
    this.clockNs = clockNs;
  }

  public Optional<T> get(long epoch) {
    return Optional.ofNullable(byEpoch.get(epoch));
  }

  /// All values, newest first.
  public List<T> values() {
    return List.copyOf(byEpoch.descendingMap().values());
  }

  /// Fetches an epoch unless it is cached, and returns whether it is cached now.
  public boolean load(long epoch) throws E {
    return byEpoch.containsKey(epoch) || reload(epoch);
  }

  /// Fetches an epoch, and returns whether the source had it. If not, a cached value stays.
  boolean reload(long epoch) throws E {
    Optional<T> value = source.fetch(epoch);
    value.ifPresent(fetched -> byEpoch.put(epoch, fetched));
    return value.isPresent();
  }

  /// Fetches the newest missing epoch of a range, and returns whether one was added. An RPC node
  /// that has purged an epoch has purged the older ones too, so these are not requested.
  public boolean backfill(long oldest, long newest) throws E {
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
    } catch (IOException e) {
      // Some providers report a purged epoch as an error instead of null.
      if (!(e instanceof RpcException rpcError) || rpcError.code() == RpcException.NO_RESPONSE) {
        throw e;
      }
    }
    unavailableEpoch = epoch;
    unavailableAtNs = nowNs;
    return false;
  }

  public void evictBefore(long epoch) {
    byEpoch.headMap(epoch).clear();
  }
}
