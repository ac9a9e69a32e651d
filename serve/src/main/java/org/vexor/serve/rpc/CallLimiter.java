package org.vexor.serve.rpc;

import java.util.HashMap;
import java.util.Map;

/// Bounds the concurrent calls of all clients together. Each call may hold an upstream connection
/// and the first bytes of a response. Beyond the shared limit there is a reserve for methods with
/// few calls in progress, so that slow calls of one method do not lock out the others. Thread-safe.
final class CallLimiter {
  static final int SHARED_CALLS = 512;
  static final int RESERVED_CALLS = 256;

  /// A method may use the reserve while it has fewer calls than this in progress.
  static final int RESERVED_CALLS_PER_METHOD = 32;

  private final Map<String, Integer> callsByMethod = new HashMap<>();
  private int calls;

  /// Takes a permit and returns true, unless the limit is reached.
  synchronized boolean tryAcquire(String method) {
    boolean mayUseReserve = callsByMethod.getOrDefault(method, 0) < RESERVED_CALLS_PER_METHOD;
    if (calls >= SHARED_CALLS + (mayUseReserve ? RESERVED_CALLS : 0)) {
      return false;
    }
    calls++;
    callsByMethod.merge(method, 1, Integer::sum);
    return true;
  }

  synchronized void release(String method) {
    calls--;
    callsByMethod.computeIfPresent(method, (_, count) -> count == 1 ? null : count - 1);
  }
}
