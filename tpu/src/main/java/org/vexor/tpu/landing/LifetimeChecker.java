package org.vexor.tpu.landing;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.vexor.base.ExponentialBackoff;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcException;

/// Asks the RPC node whether transaction lifetimes (blockhashes and durable nonces) are still
/// valid. The interval between the checks of a valid lifetime grows exponentially. Not thread-safe.
final class LifetimeChecker {
  private static final long MIN_BACKOFF_NS = 1_000_000_000L;
  private static final long MAX_BACKOFF_NS = 8_000_000_000L;

  /// The maximum number of requests per poll, which bounds the load when there are many distinct
  /// blockhashes.
  private static final int MAX_REQUESTS = 4;

  private final ClusterRpc rpc;
  private final Map<Lifetime, CheckState> checks = new HashMap<>();

  /// When a lifetime is checked next.
  private static final class CheckState {
    private long dueNs;
    private long backoffNs = MIN_BACKOFF_NS;
    private boolean isFailing;

    CheckState(long dueNs) {
      this.dueNs = dueNs;
    }
  }

  LifetimeChecker(ClusterRpc rpc) {
    this.rpc = rpc;
  }

  /// Whether the latest check of a lifetime that is still in use has failed.
  boolean isFailing() {
    return checks.values().stream().anyMatch(check -> check.isFailing);
  }

  /// Checks the lifetimes that are due, the longest overdue first. Discards the state of lifetimes
  /// that are not in `lifetimes`.
  void poll(Set<Lifetime> lifetimes, long nowNs, TransactionPool pool) throws RpcException {
    checks.keySet().retainAll(lifetimes);
    List<Map.Entry<Lifetime, CheckState>> dueChecks = new ArrayList<>();
    for (Lifetime lifetime : lifetimes) {
      // Most transactions land before the first check. A nonce must be seen before it is used.
      long delayNs = lifetime instanceof Lifetime.OfNonce ? 0 : MIN_BACKOFF_NS;
      CheckState check = checks.computeIfAbsent(lifetime, _ -> new CheckState(nowNs + delayNs));
      if (nowNs - check.dueNs >= 0) {
        dueChecks.add(Map.entry(lifetime, check));
      }
    }
    dueChecks.sort(Comparator.comparingLong(entry -> entry.getValue().dueNs - nowNs));
    for (Map.Entry<Lifetime, CheckState> entry :
        dueChecks.subList(0, Math.min(dueChecks.size(), MAX_REQUESTS))) {
      CheckState check = entry.getValue();
      check.dueNs = nowNs + MIN_BACKOFF_NS;
      check.isFailing = true;
      Lifetime.Validity validity = entry.getKey().validity(rpc);
      check.isFailing = false;
      pool.onValidity(entry.getKey(), validity);
      if (validity.isValid()) {
        check.backoffNs = ExponentialBackoff.next(check.backoffNs, MAX_BACKOFF_NS);
        check.dueNs = nowNs + check.backoffNs;
      }
    }
  }
}
