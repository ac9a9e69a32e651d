package org.vexor.solana.rpc;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Decides when an RPC endpoint may be called: not during a `Retry-After` pause, and only within
/// the limits that it states for methods. Solana's public endpoints also have limits per IP address
/// (solana.com/docs/references/clusters). Thread-safe.
final class RateLimiter {
  private static final long CALL_WINDOW_NS = TimeUnit.SECONDS.toNanos(10);
  private static final int MAX_CALLS = 100;
  private static final int MAX_CALLS_PER_METHOD = 40;
  private static final long BYTE_WINDOW_NS = TimeUnit.SECONDS.toNanos(30);
  private static final long MAX_BYTES = 100_000_000;
  private static final int PROXY_PERCENT = 60;
  private static final int PROXY_POLL_PERCENT = 25;

  /// Spread calls may use this fraction of their share at once.
  private static final int BURST_DIVISOR = 8;

  /// The clients of a proxy can name any method.
  private static final int MAX_METHODS = 256;

  /// A class of callers, and the share of each public limit up to which it gets permits.
  enum Caller {
    /// The clients of a proxy, who together get at most [#PROXY_PERCENT].
    PROXY(90),

    /// The polls that a proxy makes for its clients, within their share.
    PROXY_POLL(90),
    ORDINARY(80),
    /// The remaining 5 % are a margin for jitter.
    PRIORITY(95);

    private final int percent;

    Caller(int percent) {
      this.percent = percent;
    }

    boolean isProxy() {
      return this == PROXY || this == PROXY_POLL;
    }
  }

  private record Call(long atNs, String method, Caller caller) {}

  private record Response(long atNs, long bytes) {}

  private static final class StatedLimit {
    private int calls;

    /// When each class's calls so far would have ended at an even rate.
    private final Map<Caller, Long> dueNs = new EnumMap<>(Caller.class);
  }

  private final boolean isPublic;
  private final LongSupplier clockNs;
  private final ArrayDeque<Call> calls = new ArrayDeque<>();
  private final ArrayDeque<Response> responses = new ArrayDeque<>();
  private final Map<String, StatedLimit> statedLimits = new HashMap<>();
  private final Map<String, Long> methodsPausedUntilNs = new HashMap<>();
  private long pausedUntilNs;

  RateLimiter(boolean isPublic, LongSupplier clockNs) {
    this.isPublic = isPublic;
    this.clockNs = clockNs;
    pausedUntilNs = clockNs.getAsLong();
  }

  /// Records the number of calls per window that the server states for a method.
  synchronized void onMethodLimit(String method, int limit) {
    if (statedLimits.size() < MAX_METHODS || statedLimits.containsKey(method)) {
      statedLimits.computeIfAbsent(method, _ -> new StatedLimit()).calls = limit;
    }
  }

  /// Pauses the node's own calls of a method that the server has refused. If it refuses a second
  /// method meanwhile, the limit is taken for the whole endpoint's.
  ///
  /// @param isMethodLimit whether the server says that the limit is the method's own
  synchronized void pause(String method, Duration duration, boolean isMethodLimit) {
    long nowNs = clockNs.getAsLong();
    methodsPausedUntilNs.values().removeIf(untilNs -> untilNs - nowNs <= 0);
    if (duration.compareTo(remainingPause(method)) > 0) {
      methodsPausedUntilNs.put(method, nowNs + duration.toNanos());
    }
    if (!isMethodLimit && methodsPausedUntilNs.size() > 1) {
      pauseAll(duration);
    }
  }

  synchronized void pauseAll(Duration duration) {
    long untilNs = clockNs.getAsLong() + duration.toNanos();
    pausedUntilNs = untilNs - pausedUntilNs > 0 ? untilNs : pausedUntilNs;
  }

  synchronized Duration remainingPause(String method) {
    long nowNs = clockNs.getAsLong();
    long methodNs = methodsPausedUntilNs.getOrDefault(method, nowNs) - nowNs;
    return Duration.ofNanos(Math.max(0, Math.max(methodNs, pausedUntilNs - nowNs)));
  }

  /// Takes a permit and returns zero, or returns how long to wait before trying again.
  synchronized Duration tryAcquire(String method, Caller caller) {
    StatedLimit stated = statedLimits.get(method);
    if (!isPublic && (stated == null || caller == Caller.PROXY)) {
      return Duration.ZERO;
    }
    long nowNs = clockNs.getAsLong();
    calls.removeIf(call -> nowNs - call.atNs() >= CALL_WINDOW_NS);
    responses.removeIf(response -> nowNs - response.atNs() >= BYTE_WINDOW_NS);
    int percent = caller.isProxy() ? PROXY_PERCENT : caller.percent;
    List<Call> ofMethod = calls.stream().filter(call -> call.method().equals(method)).toList();
    if (isExhausted(ofMethod, stated == null ? MAX_CALLS_PER_METHOD : stated.calls, caller)) {
      return Duration.ofNanos(ofMethod.getFirst().atNs() + CALL_WINDOW_NS - nowNs);
    }
    if (isPublic && isExhausted(calls, MAX_CALLS, caller)) {
      return Duration.ofNanos(calls.getFirst().atNs() + CALL_WINDOW_NS - nowNs);
    }
    if (responses.stream().mapToLong(Response::bytes).sum() >= MAX_BYTES * percent / 100) {
      return Duration.ofNanos(responses.getFirst().atNs() + BYTE_WINDOW_NS - nowNs);
    }
    boolean isSpread = caller == Caller.ORDINARY || caller == Caller.PROXY_POLL;
    long waitNs = stated != null && isSpread ? spread(stated, caller, nowNs) : 0;
    if (waitNs == 0) {
      calls.add(new Call(nowNs, method, caller));
    }
    return Duration.ofNanos(waitNs);
  }

  /// Spaces calls, since a poller would otherwise use its whole share at the start of each window.
  /// Returns the time to wait, or 0 after taking a turn.
  private static long spread(StatedLimit limit, Caller caller, long nowNs) {
    int percent = caller.isProxy() ? PROXY_POLL_PERCENT : caller.percent;
    int share = Math.max(1, limit.calls * percent / 100);
    long intervalNs = CALL_WINDOW_NS * 100 / ((long) limit.calls * percent);
    long aheadNs = Math.max(0, limit.dueNs.getOrDefault(caller, nowNs) - nowNs);
    long waitNs = Math.max(0, aheadNs - (share - 1) / BURST_DIVISOR * intervalNs);
    if (waitNs == 0) {
      limit.dueNs.put(caller, nowNs + aheadNs + intervalNs);
    }
    return waitNs;
  }

  /// The node's ordinary calls leave room for its clients to double their rate, up to their share.
  private static boolean isExhausted(Collection<Call> recent, int limit, Caller caller) {
    long byProxy = recent.stream().filter(call -> call.caller().isProxy()).count();
    long unusedShare = limit * PROXY_PERCENT / 100 - byProxy;
    long reserved = caller == Caller.ORDINARY ? Math.min(byProxy, unusedShare) : 0;
    return !recent.isEmpty()
        && ((caller.isProxy() && unusedShare <= 0)
            || recent.size() + reserved >= limit * caller.percent / 100);
  }

  synchronized void received(long bytes) {
    if (isPublic) {
      responses.add(new Response(clockNs.getAsLong(), bytes));
    }
  }
}
