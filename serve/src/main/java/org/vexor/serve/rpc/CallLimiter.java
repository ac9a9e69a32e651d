package org.vexor.serve.rpc;

import java.util.HashMap;
import java.util.Map;
import org.vexor.base.MemoryBudget;

/// Bounds the concurrent calls of all clients together. Each call may hold an upstream connection
/// and the first bytes of a response. Beyond the shared limit there is a reserve for methods with
/// few calls in progress, so that slow calls of one method do not lock out the others. Thread-safe.
final class CallLimiter {
  static final int SHARED_CALLS = MemoryBudget.RPC_CALLS.limit();
  static final int RESERVED_CALLS = SHARED_CALLS / 2;

  /// A method may use the reserve while it has fewer calls than this in progress.
  static final int RESERVED_CALLS_PER_METHOD = RESERVED_CALLS / 8;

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
