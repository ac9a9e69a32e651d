package org.vexor.gossip.node;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// A gossip node's two clocks: the monotonic one for all intervals, and the wall clock for
/// timestamps on the wire. A change in their difference is a step of the wall clock. Confined to
/// the node's thread, except for methods marked thread-safe.
final class GossipClock {
  /// Peers ignore a node whose wall clock differs from theirs by more than this.
  private static final long TOLERANCE_MS = 15_000;

  /// Smaller changes may come from the delay between reading the two clocks.
  private static final long MIN_STEP_MS = 1_000;

  private final LongSupplier clockNs;
  private final LongSupplier unixMs;
  private final long startNs;
  private long polledStartMs;
  private boolean isConfirmed;
  private volatile long confirmedStartMs;
  private volatile long unconfirmedStepMs;

  GossipClock(LongSupplier clockNs, LongSupplier unixMs) {
    this.clockNs = clockNs;
    this.unixMs = unixMs;
    startNs = clockNs.getAsLong();
    polledStartMs = unixMs.getAsLong();
    confirmedStartMs = polledStartMs;
  }

  /// Returns the monotonic time since the node started.
  long uptimeMs() {
    return TimeUnit.NANOSECONDS.toMillis(clockNs.getAsLong() - startNs);
  }

  long unixMs() {
    return unixMs.getAsLong();
  }

  /// Returns the Unix time at which the node started, according to the current wall clock.
  long startMs() {
    return unixMs() - uptimeMs();
  }

  /// Returns whether the wall clock has stepped since the previous call.
  boolean pollStep() {
    long startMs = startMs();
    boolean hasStepped = Math.abs(startMs - polledStartMs) > MIN_STEP_MS;
    polledStartMs = startMs;
    if (!isConfirmed) {
      confirmedStartMs = startMs;
    }
    unconfirmedStepMs = startMs - confirmedStartMs;
    return hasStepped;
  }

  /// Confirms the wall clock if it agrees with the timestamp of a peer's new value.
  void onPeerTimestamp(long wallclockMs) {
    long nowMs = unixMs();
    if (Math.abs(nowMs - wallclockMs) <= TOLERANCE_MS) {
      isConfirmed = true;
      confirmedStartMs = nowMs - uptimeMs();
    }
  }

  /// Returns [#startMs] as of the latest confirmation, if there was one. Thread-safe.
  long confirmedStartMs() {
    return confirmedStartMs;
  }

  /// Returns the sum of the steps since the latest confirmation, if peers do not tolerate it.
  /// Thread-safe.
  Optional<Duration> unconfirmedStep() {
    long stepMs = unconfirmedStepMs;
    return Math.abs(stepMs) > TOLERANCE_MS
        ? Optional.of(Duration.ofMillis(stepMs))
        : Optional.empty();
  }
}
