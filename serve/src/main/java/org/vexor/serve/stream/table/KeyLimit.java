package org.vexor.serve.stream.table;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.vexor.solana.rpc.RpcException;

/// The number of keys to put in one `getMultipleAccounts` request. Some providers allow far fewer
/// than Agave, and each refuses more in its own way. Not thread-safe.
final class KeyLimit {
  private static final int AGAVE_LIMIT = 100;
  private static final int NODE_UNHEALTHY = -32005;

  /// A refusal may have had another cause, so it is forgotten after this long.
  private static final long REFUSAL_NS = TimeUnit.MINUTES.toNanos(1);

  private final LongSupplier clockNs;
  private int limit = AGAVE_LIMIT;
  private long refusedNs;

  KeyLimit(LongSupplier clockNs) {
    this.clockNs = clockNs;
  }

  int get() {
    return clockNs.getAsLong() - refusedNs < REFUSAL_NS ? limit : AGAVE_LIMIT;
  }

  /// Applies the failure of a request, and returns whether the next one will be smaller.
  boolean onFailure(int keyCount, Exception failure) {
    if (!isRefusal(failure)) {
      return false;
    }
    refusedNs = clockNs.getAsLong();
    // If even one key is refused, the size is not the cause.
    limit = keyCount > 1 ? Math.ceilDiv(keyCount, 2) : AGAVE_LIMIT;
    return keyCount > 1;
  }

  private static boolean isRefusal(Exception failure) {
    return failure instanceof RpcException e
        && switch (e.code()) {
          case RpcException.NO_RESPONSE -> e.detail().startsWith("HTTP status 4");
          case RpcException.MIN_CONTEXT_SLOT_NOT_REACHED, NODE_UNHEALTHY -> false;
          default -> true;
        };
  }
}
