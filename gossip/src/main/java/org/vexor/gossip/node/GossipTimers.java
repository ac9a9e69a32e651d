package org.vexor.gossip.node;

import java.util.function.LongUnaryOperator;

/// The gossip node's periodic timers, with Agave's intervals (gossip/src/cluster_info.rs): push
/// rounds, pull rounds, the refresh of the node's own contact info, and the purge of expired
/// values. Each `is...Due` method restarts its timer when it returns true.
final class GossipTimers {
  private static final long PUSH_INTERVAL_MS = 100;
  private static final long PULL_INTERVAL_MS = 500;
  static final long REFRESH_INTERVAL_MS = 7_500;
  private static final long PURGE_INTERVAL_MS = 1_000;

  private final Timer push;
  private final Timer pull;
  private final Timer refresh;
  private final Timer purge;

  /// Starts the timers.
  ///
  /// @param randomOffset returns a random offset within the given period, to stagger the first
  ///   expiries
  GossipTimers(long nowMs, LongUnaryOperator randomOffset) {
    push = new Timer(PUSH_INTERVAL_MS, nowMs + randomOffset.applyAsLong(PUSH_INTERVAL_MS));
    pull = new Timer(PULL_INTERVAL_MS, nowMs + randomOffset.applyAsLong(PULL_INTERVAL_MS));
    refresh =
        new Timer(
            REFRESH_INTERVAL_MS,
            nowMs + REFRESH_INTERVAL_MS - randomOffset.applyAsLong(PULL_INTERVAL_MS));
    purge = new Timer(PURGE_INTERVAL_MS, nowMs + randomOffset.applyAsLong(PURGE_INTERVAL_MS));
  }

  boolean isPushDue(long nowMs) {
    return push.isDue(nowMs);
  }

  boolean isPullDue(long nowMs) {
    return pull.isDue(nowMs);
  }

  boolean isRefreshDue(long nowMs) {
    return refresh.isDue(nowMs);
  }

  boolean isPurgeDue(long nowMs) {
    return purge.isDue(nowMs);
  }

  private static final class Timer {
    private final long periodMs;
    private long dueMs;

    private Timer(long periodMs, long firstMs) {
      this.periodMs = periodMs;
      this.dueMs = firstMs;
    }

    /// Returns whether the timer has expired, and restarts it if so.
    private boolean isDue(long nowMs) {
      boolean isDue = nowMs >= dueMs;
      dueMs = isDue ? nowMs + periodMs : dueMs;
      return isDue;
    }
  }
}
