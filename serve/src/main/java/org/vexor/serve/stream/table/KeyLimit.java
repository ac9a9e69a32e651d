package org.vexor.serve.stream.table;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.vexor.solana.rpc.RpcException;

/// The number of keys to put in one `getMultipleAccounts` request. Some providers allow far fewer
/// than Agave, and each refuses more in its own way. Not thread-safe.
final class KeyLimit {
  private static final int AGAVE_LIMIT = 100;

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

  /// Applies the failure of a request.
  void onFailure(int keyCount, Exception failure) {
    if (failure instanceof RpcException e && e.isRefusal()) {
      refusedNs = clockNs.getAsLong();
      // If even one key is refused, the size is not the cause.
      limit = keyCount > 1 ? Math.ceilDiv(keyCount, 2) : AGAVE_LIMIT;
    }
  }
}
