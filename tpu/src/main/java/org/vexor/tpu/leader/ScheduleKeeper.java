package org.vexor.tpu.leader;

import java.io.IOException;
import java.util.Optional;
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

  private static final long NO_EPOCH = -1;

  private final ScheduleBook scheduleBook;
  private final ScheduleSource source;
  private long backoffNs = MIN_BACKOFF_NS;
  private long backoffEndNs;
  private boolean isBackingOff;

  /// The epoch whose loaded schedule is incomplete, or [#NO_EPOCH].
  private long epochWithGaps = NO_EPOCH;

  private volatile Optional<String> trouble = Optional.empty();

  /// Creates a loader.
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
    if (isBackingOff && nowNs - backoffEndNs < 0) {
      return 0;
    }
    long epoch = scheduleBook.epochs().epoch(slot);
    int loadedCount = loadIfNeeded(epoch, nowNs);
    boolean isNearEpochEnd =
        slot + Math.min(PREFETCH_SLOTS, scheduleBook.epochs().slots(epoch) / 2)
            >= scheduleBook.epochs().firstSlot(epoch + 1);
    return loadedCount + (isNearEpochEnd ? loadIfNeeded(epoch + 1, nowNs) : 0);
  }

  /// Loads an epoch's schedule unless it is already loaded and complete. Returns the number of
  /// schedules loaded, 0 or 1.
  private int loadIfNeeded(long epoch, long nowNs) {
    if (scheduleBook.covers(scheduleBook.epochs().firstSlot(epoch)) && epoch != epochWithGaps) {
      return 0;
    }
    try {
      Optional<LeaderSchedule> schedule = source.schedule(epoch);
      if (schedule.isPresent()) {
        scheduleBook.add(schedule.get());
        if (hasGaps(schedule.get())) {
          epochWithGaps = epoch;
          recordFailure("the leader schedule of epoch " + epoch + " is incomplete", nowNs);
          return 1;
        }
        epochWithGaps = NO_EPOCH;
        trouble = Optional.empty();
        isBackingOff = false;
        backoffNs = MIN_BACKOFF_NS;
        return 1;
      }
      recordFailure("the leader schedule of epoch " + epoch + " is not available yet", nowNs);
    } catch (IOException | IllegalArgumentException e) {
      recordFailure("the leader schedule of epoch " + epoch + ": " + e.getMessage(), nowNs);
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

  private void recordFailure(String reason, long nowNs) {
    trouble = Optional.of(reason);
    isBackingOff = true;
    backoffEndNs = nowNs + backoffNs;
    backoffNs = ExponentialBackoff.next(backoffNs, MAX_BACKOFF_NS);
  }

  /// Returns why the latest load failed or returned an incomplete schedule; empty if it succeeded.
  /// Thread-safe.
  public Optional<String> trouble() {
    return trouble;
  }
}
