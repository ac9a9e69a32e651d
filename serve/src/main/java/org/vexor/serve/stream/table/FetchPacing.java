package org.vexor.serve.stream.table;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Decides when the next request for lookup tables may follow. A table's first attempt is made at
/// once, unless one has failed recently. Retries poll an RPC node that is behind, so they are
/// always paced. Not thread-safe.
final class FetchPacing {
  /// It allows at most 25 requests in 10 s; public RPC endpoints allow 40.
  private static final Duration PAUSE = Duration.ofMillis(400);

  /// How long all requests are paced after a failure, such as one at the provider's rate limit.
  private static final long PACED_NS = TimeUnit.MINUTES.toNanos(1);

  private final LongSupplier clockNs;
  private long pacedUntilNs;
  private long nextRetryNs;

  FetchPacing(LongSupplier clockNs) {
    this.clockNs = clockNs;
    pacedUntilNs = clockNs.getAsLong();
    nextRetryNs = pacedUntilNs;
  }

  /// The time until the next retry; not positive if it is due.
  long retryWaitNs() {
    return nextRetryNs - clockNs.getAsLong();
  }

  /// Returns the pause before any further request.
  ///
  /// @param isFull whether the request had the maximum number of keys, so that more are waiting
  Duration afterResponse(TableRequests.Request request, boolean isFull) {
    if (isFull) {
      return Duration.ZERO;
    }
    long nowNs = clockNs.getAsLong();
    if (request.minContextSlot() > 0) {
      nextRetryNs = nowNs + PAUSE.toNanos();
    }
    return nowNs - pacedUntilNs < 0 ? PAUSE : Duration.ZERO;
  }

  /// Returns the pause before any further request.
  Duration afterFailure(TableRequests.Request request) {
    // A retry also fails while a healthy RPC node has not reached its slot.
    if (request.minContextSlot() == 0) {
      pacedUntilNs = clockNs.getAsLong() + PACED_NS;
    }
    return afterResponse(request, /* isFull= */ false);
  }
}
