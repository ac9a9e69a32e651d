package org.vexor.runtime;

import java.util.Optional;
import java.util.function.LongSupplier;
import org.vexor.runtime.health.Problem;
import org.vexor.turbine.tvu.IntakeCounters;

/// Degrades the TVU's status while repair supplies most shreds. Blocks still complete then, but
/// late and at the peers' expense, so that a broken path from turbine would go unnoticed.
final class RepairShare {
  private static final int PERIOD_SECONDS = 5;

  /// A shorter time is normal after an outage.
  private static final int MIN_SECONDS = 45;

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

  /// Present while the share stays too high. Thread-safe.
  Optional<Problem> problem() {
    long percent = Math.min(share.percent(), 100);
    long seconds = highSeconds;
    String fact =
        "repair supplies %d %% of the shreds, and most of them for %d s"
            .formatted(percent, seconds);
    return Optional.of(Problem.observed(Problem.Kind.BAD_SHREDS, fact))
        .filter(_ -> seconds >= MIN_SECONDS);
  }
}
