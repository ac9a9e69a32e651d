package org.vexor.serve.rpc;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/// Bounds the concurrent calls of all clients together. Each call may hold an upstream connection
/// and the first bytes of a response. Beyond the shared limit there is a reserve, half as large,
/// for keys with few calls in progress, so that the slow calls of one key do not lock out the
/// others. Thread-safe.
///
/// @param <K> what the calls are grouped by, such as their method
final class CallLimiter<K> {
  /// A key may use the reserve while it has less than this fraction of the limit in progress.
  private static final int RESERVE_SHARE_DIVISOR = 16;

  private final int limit;
  private final Map<K, Integer> callsByKey = new HashMap<>();
  private int calls;

  /// The refusal of a call at the limit.
  static final class LimitException extends IOException {
    private static final long serialVersionUID = 1L;

    LimitException(int limit, String calls) {
      super("the limit of %d concurrent %s is reached; retry later".formatted(limit, calls));
    }
  }

  CallLimiter(int limit) {
    this.limit = limit;
  }

  /// Takes a permit and returns true, unless the limit is reached.
  synchronized boolean tryAcquire(K key) {
    boolean mayUseReserve = callsByKey.getOrDefault(key, 0) < limit / RESERVE_SHARE_DIVISOR;
    if (calls >= limit + (mayUseReserve ? limit / 2 : 0)) {
      return false;
    }
    calls++;
    callsByKey.merge(key, 1, Integer::sum);
    return true;
  }

  synchronized void release(K key) {
    calls--;
    callsByKey.computeIfPresent(key, (_, count) -> count == 1 ? null : count - 1);
  }
}
