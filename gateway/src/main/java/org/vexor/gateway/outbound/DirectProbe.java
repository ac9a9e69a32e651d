package org.vexor.gateway.outbound;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.vexor.base.BoundedMaps;
import org.vexor.base.net.Connector;
import org.vexor.base.net.Target;

/// Tests whether a target accepts direct TCP connections, and caches the result for a minute.
/// Thread-safe.
final class DirectProbe {
  private static final Duration TIMEOUT = Duration.ofMillis(1_500);
  private static final long CACHE_NS = Duration.ofMinutes(1).toNanos();
  private static final int MAX_TARGETS = 256;

  private final Map<String, Result> results = BoundedMaps.fifo(MAX_TARGETS);

  /// @param failure empty if the target is reachable
  /// @param hasChanged whether this probe changed the target's state, which starts as reachable
  record Result(String failure, boolean hasChanged, long probedNs) {
    boolean isReachable() {
      return failure.isEmpty();
    }
  }

  /// Blocks unless the result is cached.
  Result test(Target target) {
    synchronized (this) {
      Result cached = results.get(target.authority());
      if (cached != null && System.nanoTime() - cached.probedNs() < CACHE_NS) {
        return new Result(cached.failure(), false, cached.probedNs());
      }
    }
    String failure = connect(target);
    synchronized (this) {
      Result before = results.get(target.authority());
      boolean wasReachable = before == null || before.isReachable();
      var result = new Result(failure, failure.isEmpty() != wasReachable, System.nanoTime());
      results.put(target.authority(), result);
      return result;
    }
  }

  private static String connect(Target target) {
    try (var _ = Connector.DIRECT.connect(target, TIMEOUT)) {
      return "";
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    }
  }
}
