package org.vexor.turbine.repair;

import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Detects that nothing arrives for any of the old [RepairPlan#requiredSlots]. Responses for live
/// slots do not count, since they would hide a stalled backfill. Only [#reason] is thread-safe.
final class StallDetector {
  /// A slot is old if it is more than this far behind [RepairPlan#recentSlot].
  private static final int LIVE_SLOTS = 8;

  private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

  private long firstLiveSlot;
  private boolean hasProgress = true;
  private long progressNs;
  private volatile Optional<String> reason = Optional.empty();

  void onResponse(long slot) {
    hasProgress |= slot < firstLiveSlot;
  }

  /// Updates [#reason]. Called once a second.
  ///
  /// @param isPaused whether back pressure holds the requests for old slots
  void update(RepairPlan plan, boolean isPaused, long nowNs) {
    firstLiveSlot = plan.recentSlot() - LIVE_SLOTS;
    LongSummaryStatistics missing =
        plan.requiredSlots().stream()
            .mapToLong(Long::longValue)
            .filter(slot -> slot < firstLiveSlot)
            .summaryStatistics();
    if (hasProgress || missing.getCount() == 0) {
      hasProgress = false;
      progressNs = nowNs;
    }
    reason =
        nowNs - progressNs < TIMEOUT_NS
            ? Optional.empty()
            : Optional.of(
                "no progress on slots %d to %d for %d s%s"
                    .formatted(
                        missing.getMin(),
                        missing.getMax(),
                        TimeUnit.NANOSECONDS.toSeconds(nowNs - progressNs),
                        isPaused ? ": the ledger or a stream is behind" : ""));
  }

  Optional<String> reason() {
    return reason;
  }
}
