package org.vexor.runtime;

import java.util.function.LongSupplier;
import org.vexor.runtime.status.ComponentStatus;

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

  /// Returns `row`, changed from ready to degraded with `action` as the remedy if packets are being
  /// dropped. Thread-safe.
  ComponentStatus apply(ComponentStatus row, String action) {
    long now = percent;
    return now == 0 ? row : degrade(row, "dropping " + now + " % of " + unit, action);
  }

  /// Returns `row`, changed to degraded if it is ready.
  static ComponentStatus degrade(ComponentStatus row, String reason, String action) {
    return row.state() != ComponentStatus.State.READY
        ? row
        : new ComponentStatus(
            row.component(),
            ComponentStatus.State.DEGRADED,
            row.reason() + "; " + reason,
            row.performance(),
            action,
            row.metrics());
  }
}
