package org.vexor.runtime.table;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.vexor.base.TokenBucket;

/// Decides when the next request for lookup tables may follow. Only full requests exceed 32 in 10
/// s, since public RPC endpoints allow 40, and a refusal can cost 10 s. Below that rate, a table's
/// first attempt is made at once. Not thread-safe.
final class FetchPacing {
  private static final Duration INTERVAL = Duration.ofMillis(400);
  private static final int BURST = 7;

  private final LongSupplier clockNs;
  private final TokenBucket budget;
  private long nextRetryNs;

  FetchPacing(LongSupplier clockNs) {
    this.clockNs = clockNs;
    nextRetryNs = clockNs.getAsLong();
    budget = new TokenBucket(1e9 / INTERVAL.toNanos(), BURST, nextRetryNs);
  }

  /// The time until the next retry; not positive if it is due.
  long retryWaitNs() {
    return nextRetryNs - clockNs.getAsLong();
  }

  /// Records a request after which a full one is waiting, and returns the pause before that.
  Duration beforeFullRequest() {
    charge(clockNs.getAsLong());
    return Duration.ZERO;
  }

  /// The budget is never overdrawn, so that no pause exceeds the interval.
  private void charge(long nowNs) {
    budget.take(Math.min(1, budget.available(nowNs)), nowNs);
  }

  /// Records any other request, and returns the pause before the next.
  Duration after(TableRequests.Request request, boolean hasFailed) {
    long nowNs = clockNs.getAsLong();
    boolean isBudgetWhole = budget.available(nowNs) >= BURST;
    charge(nowNs);
    if (request.minContextSlot() > 0) {
      // Retries poll an RPC node that is behind, so they leave room for the budget to refill.
      nextRetryNs = nowNs + (isBudgetWhole ? 1 : 2) * INTERVAL.toNanos();
    } else if (hasFailed) {
      return INTERVAL;
    }
    return Duration.ofNanos((long) (Math.max(0, 1 - budget.available(nowNs)) * INTERVAL.toNanos()));
  }
}
