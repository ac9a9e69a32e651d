package org.vexor.tpu.leader;

/// Tracks the current slot as reported by one source, with outlier rejection: a slot far from the
/// expected one is accepted only when further reports agree with it. Not thread-safe.
final class SlotTrack {
  /// How many slots a report may deviate from the expected slot without being an outlier.
  /// Deviations are normal, because leaders skip their slots and blocks arrive in bursts.
  static final long TOLERATED_SLOTS = 8;

  /// The number of consecutive, mutually consistent outliers after which the last one is accepted
  /// as a correction of the current slot.
  static final int OUTLIERS_FOR_CORRECTION = 3;

  /// The tolerance grows by one slot for every `DRIFT_DIVISOR` slots elapsed, because leaders'
  /// clocks differ by a few percent.
  private static final long DRIFT_DIVISOR = 10;

  private final SlotDuration duration;
  private boolean hasSlot;
  private long slot;
  private long slotReportedNs;
  private int consistentOutliers;
  private long firstOutlierNs;
  private long lastOutlierSlot;
  private long lastOutlierNs;

  SlotTrack(SlotDuration duration) {
    this.duration = duration;
  }

  /// The effect of a reported slot.
  enum Change {
    /// The reported slot was old or an outlier, and was ignored.
    NONE,
    /// The current slot advanced normally.
    ADVANCED,
    /// The reported slot was the first one, or was accepted as a correction.
    SET
  }

  /// Processes a slot that the source reported at `nowNs`, and returns its effect.
  Change observe(long reportedSlot, long nowNs) {
    if (!hasSlot) {
      return resetTo(reportedSlot, nowNs);
    }
    long elapsedSlots = (nowNs - slotReportedNs) / duration.slotNs();
    long deviation = reportedSlot - (slot + elapsedSlots);
    if (Math.abs(deviation) > TOLERATED_SLOTS + elapsedSlots / DRIFT_DIVISOR) {
      return observeOutlier(reportedSlot, nowNs);
    }
    consistentOutliers = 0;
    if (reportedSlot <= slot) {
      return Change.NONE;
    }
    slot = reportedSlot;
    slotReportedNs = nowNs;
    duration.addSample(reportedSlot, nowNs);
    return Change.ADVANCED;
  }

  private Change observeOutlier(long reportedSlot, long nowNs) {
    if (consistentOutliers > 0) {
      if (reportedSlot == lastOutlierSlot) {
        return Change.NONE;
      }
      long deviation =
          reportedSlot - (lastOutlierSlot + (nowNs - lastOutlierNs) / duration.slotNs());
      // Outliers are consistent if they advance with time, to within two slots.
      if (reportedSlot < lastOutlierSlot || Math.abs(deviation) > 2) {
        consistentOutliers = 0;
      }
    }
    if (consistentOutliers == 0) {
      firstOutlierNs = nowNs;
    }
    consistentOutliers++;
    lastOutlierSlot = reportedSlot;
    lastOutlierNs = nowNs;
    // Require the outliers to be spread out in time. Shred repair delivers old slots faster than
    // real time, which must not count as a correction.
    boolean spansEnoughTime =
        nowNs - firstOutlierNs >= (OUTLIERS_FOR_CORRECTION - 1) * duration.slotNs() / 2;
    return consistentOutliers >= OUTLIERS_FOR_CORRECTION && spansEnoughTime
        ? resetTo(reportedSlot, nowNs)
        : Change.NONE;
  }

  private Change resetTo(long reportedSlot, long nowNs) {
    hasSlot = true;
    consistentOutliers = 0;
    slot = reportedSlot;
    slotReportedNs = nowNs;
    duration.clearSamples();
    duration.addSample(reportedSlot, nowNs);
    return Change.SET;
  }

  /// Sets the slot duration to assume until it is measured.
  void assume(long slotNs) {
    duration.assume(slotNs);
  }

  boolean hasSlot() {
    return hasSlot;
  }

  long slotNs() {
    return duration.slotNs();
  }

  /// Returns the most recently accepted slot.
  long slot() {
    return slot;
  }

  /// Returns the most recently accepted slot, extrapolated to `nowNs`.
  long slotAt(long nowNs) {
    return slot + Math.max(0, nowNs - slotReportedNs) / duration.slotNs();
  }

  /// Returns the time since the current value of [#slot] was accepted.
  long ageNs(long nowNs) {
    return Math.max(0, nowNs - slotReportedNs);
  }
}
