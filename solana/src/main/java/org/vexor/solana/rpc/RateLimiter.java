package org.vexor.solana.rpc;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Decides when an RPC endpoint may be called: not during a `Retry-After` pause and, for Solana's
/// public endpoints, only within their limits per IP address (solana.com/docs/references/clusters).
/// Thread-safe.
final class RateLimiter {
  private static final long CALL_WINDOW_NS = TimeUnit.SECONDS.toNanos(10);
  private static final int MAX_CALLS = 100;
  private static final int MAX_CALLS_PER_METHOD = 40;
  private static final long BYTE_WINDOW_NS = TimeUnit.SECONDS.toNanos(30);
  private static final long MAX_BYTES = 100_000_000;
  private static final int PROXY_PERCENT = 60;

  /// A class of callers, and the share of each public limit up to which it gets permits.
  enum Caller {
    /// The clients of a proxy, who together get at most [#PROXY_PERCENT].
    PROXY(90),
    ORDINARY(80),
    /// The remaining 5 % are a margin for jitter.
    PRIORITY(95);

    private final int percent;

    Caller(int percent) {
      this.percent = percent;
    }
  }

  private record Call(long atNs, String method, Caller caller) {}

  private record Response(long atNs, long bytes) {}

  private final boolean isPublic;
  private final LongSupplier clockNs;
  private final ArrayDeque<Call> calls = new ArrayDeque<>();
  private final ArrayDeque<Response> responses = new ArrayDeque<>();
  private long pausedUntilNs;

  RateLimiter(boolean isPublic, LongSupplier clockNs) {
    this.isPublic = isPublic;
    this.clockNs = clockNs;
    pausedUntilNs = clockNs.getAsLong();
  }

  /// Pauses the node's own calls, at the server's request.
  synchronized void pause(Duration duration) {
    if (duration.compareTo(remainingPause()) > 0) {
      pausedUntilNs = clockNs.getAsLong() + duration.toNanos();
    }
  }

  synchronized Duration remainingPause() {
    return Duration.ofNanos(Math.max(0, pausedUntilNs - clockNs.getAsLong()));
  }

  /// Takes a permit and returns zero, or returns how long to wait before trying again.
  synchronized Duration tryAcquire(String method, Caller caller) {
    if (!isPublic) {
      return Duration.ZERO;
    }
    long nowNs = clockNs.getAsLong();
    calls.removeIf(call -> nowNs - call.atNs() >= CALL_WINDOW_NS);
    responses.removeIf(response -> nowNs - response.atNs() >= BYTE_WINDOW_NS);
    int percent = caller == Caller.PROXY ? PROXY_PERCENT : caller.percent;
    List<Call> ofMethod = calls.stream().filter(call -> call.method().equals(method)).toList();
    if (isExhausted(ofMethod, MAX_CALLS_PER_METHOD, caller)) {
      return Duration.ofNanos(ofMethod.getFirst().atNs() + CALL_WINDOW_NS - nowNs);
    }
    if (isExhausted(calls, MAX_CALLS, caller)) {
      return Duration.ofNanos(calls.getFirst().atNs() + CALL_WINDOW_NS - nowNs);
    }
    if (responses.stream().mapToLong(Response::bytes).sum() >= MAX_BYTES * percent / 100) {
      return Duration.ofNanos(responses.getFirst().atNs() + BYTE_WINDOW_NS - nowNs);
    }
    calls.add(new Call(nowNs, method, caller));
    return Duration.ZERO;
  }

  /// The node's ordinary calls leave room for its clients to double their rate, up to their share.
  private static boolean isExhausted(Collection<Call> recent, int limit, Caller caller) {
    long byProxy = recent.stream().filter(call -> call.caller() == Caller.PROXY).count();
    long unusedShare = limit * PROXY_PERCENT / 100 - byProxy;
    long reserved = caller == Caller.ORDINARY ? Math.min(byProxy, unusedShare) : 0;
    return (caller == Caller.PROXY && unusedShare <= 0)
        || recent.size() + reserved >= limit * caller.percent / 100;
  }

  synchronized void received(long bytes) {
    if (isPublic) {
      responses.add(new Response(clockNs.getAsLong(), bytes));
    }
  }
}
