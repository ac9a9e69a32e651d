package org.vexor.solana.rpc;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// The number of accounts or signatures to put in one request. Some providers allow far fewer than
/// Agave, and each refuses more in its own way. Thread-safe.
public final class KeyLimit {
  /// A refusal may have had another cause, so it is forgotten after this long.
  private static final long REFUSAL_NS = TimeUnit.MINUTES.toNanos(1);

  private final int agaveLimit;
  private final LongSupplier clockNs;
  private int limit;
  private long refusedNs;

  public KeyLimit(int agaveLimit, LongSupplier clockNs) {
    this.agaveLimit = agaveLimit;
    this.clockNs = clockNs;
    limit = agaveLimit;
  }

  public synchronized int get() {
    return clockNs.getAsLong() - refusedNs < REFUSAL_NS ? limit : agaveLimit;
  }

  /// Applies the failure of a request, and returns whether a smaller request may succeed.
  public synchronized boolean onFailure(int keyCount, Exception failure) {
    if (!(failure instanceof RpcException e && e.isRefusal())) {
      return false;
    }
    refusedNs = clockNs.getAsLong();
    // If even one key is refused, the size is not the cause.
    limit = keyCount > 1 ? Math.ceilDiv(keyCount, 2) : agaveLimit;
    return keyCount > 1;
  }
}
