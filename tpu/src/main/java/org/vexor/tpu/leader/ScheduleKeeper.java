package org.vexor.tpu.leader;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.vexor.base.ExponentialBackoff;
import org.vexor.solana.Epochs;
import org.vexor.solana.cluster.LeaderSchedule;

/// Loads the leader schedule of the current epoch, and that of the next epoch before it begins. Not
/// thread-safe. [#doWork] blocks while the [ScheduleSource] fetches a schedule.
public final class ScheduleKeeper {
  /// How many slots before the end of an epoch the next schedule is loaded, but never earlier than
  /// the middle of the epoch. Validators know each schedule one epoch in advance.
  private static final long PREFETCH_SLOTS = 9_000;

  private static final long MIN_BACKOFF_NS = 1_000_000_000L;
  private static final long MAX_BACKOFF_NS = 60_000_000_000L;

  private final ScheduleBook scheduleBook;
  private final ScheduleSource source;
  private long backoffNs = MIN_BACKOFF_NS;
  private long backoffEndNs;

  /// The epochs whose loaded schedules are incomplete.
  private final Set<Long> epochsWithGaps = new HashSet<>();

  private volatile Optional<String> lastFailure = Optional.empty();

  /// Creates a keeper that loads schedules from `source`.
  ///
  /// @param scheduleBook receives the loaded schedules
  public ScheduleKeeper(ScheduleBook scheduleBook, ScheduleSource source) {
    this.scheduleBook = scheduleBook;
    this.source = source;
  }

  /// Loads the schedules that are needed around `slot`, with backoff after a failure.
  ///
  /// @return the number of schedules loaded
  public int doWork(long slot, long nowNs) {
    if (lastFailure.isPresent() && nowNs - backoffEndNs < 0) {
      return 0;
    }
    long epoch = scheduleBook.epochs().epoch(slot);
    epochsWithGaps.removeIf(each -> each < epoch - 1);
    List<String> failures = new ArrayList<>();
    int loadedCount = loadIfNeeded(epoch, failures);
    boolean isNearEpochEnd =
        slot + Math.min(PREFETCH_SLOTS, scheduleBook.epochs().slots(epoch) / 2)
            >= scheduleBook.epochs().firstSlot(epoch + 1);
    if (isNearEpochEnd) {
      loadedCount += loadIfNeeded(epoch + 1, failures);
    }
    lastFailure = failures.stream().findFirst();
    if (failures.isEmpty()) {
      backoffNs = MIN_BACKOFF_NS;
    } else {
      backoffEndNs = nowNs + backoffNs;
      backoffNs = ExponentialBackoff.next(backoffNs, MAX_BACKOFF_NS);
    }
    return loadedCount;
  }

  /// Loads an epoch's schedule unless it is already loaded and complete. Returns the number of
  /// schedules loaded, 0 or 1, and adds the reason for a failure to `failures`.
  private int loadIfNeeded(long epoch, List<String> failures) {
    if (scheduleBook.covers(scheduleBook.epochs().firstSlot(epoch))
        && !epochsWithGaps.contains(epoch)) {
      return 0;
    }
    try {
      Optional<LeaderSchedule> schedule = source.schedule(epoch);
      if (schedule.isPresent()) {
        scheduleBook.add(schedule.get());
        if (hasGaps(schedule.get())) {
          epochsWithGaps.add(epoch);
          failures.add("the leader schedule of epoch " + epoch + " is incomplete");
        } else {
          epochsWithGaps.remove(epoch);
        }
        return 1;
      }
      failures.add("the leader schedule of epoch " + epoch + " is not available yet");
    } catch (IOException | IllegalArgumentException e) {
      failures.add("the leader schedule of epoch " + epoch + ": " + e.getMessage());
    }
    return 0;
  }

  /// Returns whether any leader window of the schedule lacks a leader. Some RPC providers return
  /// such a partial schedule; it is used, but requested again.
  private static boolean hasGaps(LeaderSchedule schedule) {
    long endSlot = schedule.firstSlot() + schedule.slots();
    for (long slot = schedule.firstSlot(); slot < endSlot; slot += Epochs.LEADER_WINDOW_SLOTS) {
      if (schedule.leader(slot).isEmpty()) {
        return true;
      }
    }
    return false;
  }

  /// Returns why a needed schedule is missing or incomplete; empty if there is no such failure. The
  /// current epoch's failure takes precedence over the next epoch's. Thread-safe.
  public Optional<String> trouble() {
    return lastFailure;
  }
}
