package org.vexor.runtime;

import java.util.Optional;
import java.util.function.LongSupplier;
import org.vexor.runtime.health.Problem;
import org.vexor.turbine.tvu.IntakeCounters;

/// Degrades the TVU's status while repair supplies most shreds. Blocks still complete then, but
/// late and at the peers' expense, so that a broken path from turbine would go unnoticed.
final class RepairShare {
  private static final int PERIOD_SECONDS = 30;
  private static final int MAX_PERCENT = 50;
  private final RecentDrops share;
  private volatile long highSeconds;

  RepairShare(LongSupplier repaired, LongSupplier others) {
    share = new RecentDrops(repaired, others, "shreds", PERIOD_SECONDS);
  }

  static RepairShare of(IntakeCounters counters) {
    return new RepairShare(
        counters::repairedShreds,
        () ->
            counters.kept()
                + counters.duplicates()
                + counters.surplus()
                - counters.repairedShreds());
  }

  /// Called once a second, by one thread.
  void sample() {
    share.sample();
    highSeconds = share.percent() > MAX_PERCENT ? highSeconds + 1 : 0;
  }

  /// Present if the share was too high in two periods; one is normal after an outage. Thread-safe.
  Optional<Problem> problem() {
    long percent = Math.min(share.percent(), 100);
    return Optional.of(
            new Problem("repair supplies " + percent + " % of the shreds", Problem.CHECKLIST))
        .filter(_ -> highSeconds > PERIOD_SECONDS);
  }
}
