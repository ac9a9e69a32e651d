package org.vexor.packet.xdp.device;

import org.vexor.base.ExponentialBackoff;

/// Exponential backoff between attempts to restore AF_XDP on a device. Used only by the device's
/// control thread.
final class Backoff {
  private static final long INITIAL_DELAY_NS = 50_000_000L;
  private static final long MAX_DELAY_NS = 5_000_000_000L;

  /// A failure that occurs more than this long after the last attempt was due resets the delay to
  /// its initial value.
  private static final long RESET_AFTER_NS = 30_000_000_000L;

  private long delayNs = INITIAL_DELAY_NS;

  /// The `System.nanoTime()` from which the next attempt may be made; initially the construction
  /// time.
  private long dueNs = System.nanoTime();

  /// Returns whether the next attempt may be made now.
  boolean isDue() {
    return System.nanoTime() - dueNs >= 0;
  }

  /// Records a failure and schedules the next attempt. The delay grows up to [#MAX_DELAY_NS],
  /// unless it is reset as described at [#RESET_AFTER_NS].
  void recordFailure() {
    long now = System.nanoTime();
    delayNs =
        now - dueNs > RESET_AFTER_NS
            ? INITIAL_DELAY_NS
            : ExponentialBackoff.next(delayNs, MAX_DELAY_NS);
    dueNs = now + delayNs;
  }

  /// Postpones the next attempt to at least `minDelayNs` from now.
  void postpone(long minDelayNs) {
    long earliest = System.nanoTime() + minDelayNs;
    if (earliest - dueNs > 0) {
      dueNs = earliest;
    }
  }

  /// Returns the nanoseconds until the next attempt is due, or 0 if it is already due.
  long remainingDelayNs() {
    return Math.max(0, dueNs - System.nanoTime());
  }
}
