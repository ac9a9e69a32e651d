package org.vexor.tpu.leader;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.vexor.solana.Epochs;
import org.vexor.solana.Pubkey;
import org.vexor.solana.cluster.LeaderSchedule;

/// The leader schedules of a few consecutive epochs. Thread-safe; reads are lock-free.
public final class LeaderScheduleCache {
  /// The maximum number of schedules kept: enough for the previous, the current and the next epoch.
  private static final int MAX_SCHEDULES = 3;

  private final Epochs epochs;

  /// The schedules, latest epoch first.
  private volatile List<LeaderSchedule> schedules = List.of();

  public LeaderScheduleCache(Epochs epochs) {
    this.epochs = epochs;
  }

  /// The cluster's epoch schedule.
  public Epochs epochs() {
    return epochs;
  }

  /// Adds or replaces the schedule of an epoch. If there are then more than three schedules, the
  /// one of the earliest epoch is evicted.
  public synchronized void add(LeaderSchedule schedule) {
    schedules =
        Stream.concat(
                Stream.of(schedule),
                schedules.stream().filter(existing -> existing.firstSlot() != schedule.firstSlot()))
            .sorted(Comparator.comparingLong(LeaderSchedule::firstSlot).reversed())
            .limit(MAX_SCHEDULES)
            .toList();
  }

  /// The leader of `slot`; empty if it is unknown.
  public Optional<Pubkey> leader(long slot) {
    for (LeaderSchedule schedule : schedules) {
      if (slot - schedule.firstSlot() >= 0) {
        return schedule.leader(slot);
      }
    }
    return Optional.empty();
  }

  /// Whether a schedule spans `slot`, even if it has no leader for it.
  public boolean covers(long slot) {
    return schedules.stream()
        .anyMatch(
            schedule ->
                slot >= schedule.firstSlot() && slot - schedule.firstSlot() < schedule.slots());
  }
}
