package org.vexor.tpu.leader;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.vexor.base.ExponentialBackoff;
import org.vexor.solana.cluster.LeaderSchedule;

/// Loads the leader schedule of the current epoch, and that of the next epoch before it begins. Not
/// thread-safe. [#doWork] blocks while its source fetches a schedule.
public final class ScheduleRefresher {
  /// How many slots before the end of an epoch the next schedule is loaded, but never earlier than
  /// the middle of the epoch. Validators know each schedule one epoch in advance.
  private static final long PREFETCH_SLOTS = 9_000;

  private static final long MIN_BACKOFF_NS = 1_000_000_000L;
  private static final long MAX_BACKOFF_NS = 60_000_000_000L;

  private final LeaderScheduleCache scheduleCache;
  private final ScheduleLoader<IOException> loader;
  private long backoffNs = MIN_BACKOFF_NS;
  private long backoffEndNs;
  private boolean isFailing;

  /// The time that was passed to the current [#doWork].
  private long currentNs;

  private volatile Optional<String> lastFailure = Optional.empty();

  /// Creates a refresher that loads schedules from `source`.
  ///
  /// @param scheduleCache receives the loaded schedules
  public ScheduleRefresher(
      LeaderScheduleCache scheduleCache, EpochCache.Source<LeaderSchedule, IOException> source) {
    this.scheduleCache = scheduleCache;
    this.loader = new ScheduleLoader<>(source, () -> currentNs);
  }

  /// Loads the schedules that are needed around `slot`, with backoff after a failure.
  ///
  /// @return the number of schedules loaded
  public int doWork(long slot, long nowNs) {
    if (isFailing && nowNs - backoffEndNs < 0) {
      return 0;
    }
    long epoch = scheduleCache.epochs().epoch(slot);
    currentNs = nowNs;
    isFailing = false;
    loader.evictBefore(epoch - 1);
    List<String> failures = new ArrayList<>();
    int loadedCount = loadIfNeeded(epoch, failures);
    boolean isNearEpochEnd =
        slot + Math.min(PREFETCH_SLOTS, scheduleCache.epochs().slots(epoch) / 2)
            >= scheduleCache.epochs().firstSlot(epoch + 1);
    if (isNearEpochEnd) {
      loadedCount += loadIfNeeded(epoch + 1, failures);
    }
    lastFailure = failures.stream().findFirst();
    if (!isFailing) {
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
    long firstSlot = scheduleCache.epochs().firstSlot(epoch);
    if (scheduleCache.covers(firstSlot) && loader.problem(epoch).isEmpty()) {
      return 0;
    }
    String failure;
    try {
      boolean isNew = loader.load(epoch) || !scheduleCache.covers(firstSlot);
      Optional<LeaderSchedule> schedule = loader.get(epoch);
      if (schedule.isPresent()) {
        schedule.filter(_ -> isNew).ifPresent(scheduleCache::add);
        loader.problem(epoch).ifPresent(failures::add);
        return isNew ? 1 : 0;
      }
      failure = " is not available yet";
    } catch (IOException | IllegalArgumentException e) {
      failure = ": " + e.getMessage();
    }
    isFailing = true;
    failures.add("the leader schedule of epoch " + epoch + failure);
    return 0;
  }

  /// Returns why a needed schedule is missing or incomplete; empty if there is no such failure. The
  /// current epoch's failure takes precedence over the next epoch's. Thread-safe.
  public Optional<String> failure() {
    return lastFailure;
  }
}
