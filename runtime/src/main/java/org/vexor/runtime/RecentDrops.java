package org.vexor.runtime;

import java.util.Optional;
import java.util.function.LongSupplier;
import org.vexor.runtime.health.Problem;

/// Degrades a component's status while it drops more than 1 % of its work, over periods of 5 s.
final class RecentDrops {
  private static final int PERIOD_SAMPLES = 5;
  private final LongSupplier dropped;
  private final LongSupplier sent;
  private final String unit;
  private final int periodSamples;
  private long samples;
  private long droppedBefore;
  private long sentBefore;
  private volatile long percent;

  RecentDrops(LongSupplier dropped, LongSupplier sent) {
    this(dropped, sent, "packets", PERIOD_SAMPLES);
  }

  /// @param unit what the suppliers count, in the plural
  RecentDrops(LongSupplier dropped, LongSupplier sent, String unit, int periodSamples) {
    this.periodSamples = periodSamples;
    this.unit = unit;
    this.dropped = dropped;
    this.sent = sent;
  }

  /// Called once a second, by one thread.
  void sample() {
    if (++samples % periodSamples == 0) {
      long drops = dropped.getAsLong() - droppedBefore;
      long sends = sent.getAsLong() - sentBefore;
      percent = 100 * drops / Math.max(1, drops + sends);
      droppedBefore += drops;
      sentBefore += sends;
    }
  }

  /// The percentage of packets that were dropped in the last period. Thread-safe.
  long percent() {
    return percent;
  }

  /// Present while packets are being dropped, with `action` as the remedy. Thread-safe.
  Optional<Problem> problem(String action) {
    long now = percent;
    return Optional.of(new Problem("dropping " + now + " % of " + unit, action))
        .filter(_ -> now > 0);
  }
}
