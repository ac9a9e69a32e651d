package org.vexor.runtime;

import java.util.List;
import java.util.function.LongSupplier;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.turbine.tvu.IntakeCounters;
import org.vexor.turbine.tvu.ShedReason;
import org.vexor.turbine.tvu.TvuReceiver;

/// Degrades the TVU's status while verification drops shreds or is over a second behind.
final class TvuOverload {
  private static final String ADVICE =
      "verification is overloaded; add CPU: --threads dedicated or --verify-threads N";

  private static final long MAX_DELAY_NS = 1_000_000_000;

  private final LongSupplier delayNs;
  private final List<RecentDrops> drops;

  TvuOverload(LongSupplier delayNs, List<RecentDrops> drops) {
    this.delayNs = delayNs;
    this.drops = drops;
  }

  static TvuOverload of(TvuReceiver receiver) {
    IntakeCounters counters = receiver.counters();
    LongSupplier overflow = () -> counters.shedCount(ShedReason.VERIFY_QUEUE_FULL);
    return new TvuOverload(
        counters::backlogDelayNs,
        List.of(
            new RecentDrops(counters::shedSlots, receiver::finishedBlocks, "slots"),
            new RecentDrops(overflow, () -> counters.datagrams() - overflow.getAsLong())));
  }

  /// Called once a second, by one thread.
  void sample() {
    drops.forEach(RecentDrops::sample);
  }

  /// Returns `row`, changed from ready to degraded during an overload. Thread-safe.
  ComponentStatus apply(ComponentStatus row) {
    ComponentStatus result = row;
    for (RecentDrops each : drops) {
      result = each.apply(result, ADVICE);
    }
    return delayNs.getAsLong() > MAX_DELAY_NS
        ? RecentDrops.degrade(result, "shreds wait over a second", ADVICE)
        : result;
  }
}
