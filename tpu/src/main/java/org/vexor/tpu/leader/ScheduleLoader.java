package org.vexor.tpu.leader;

import java.io.IOException;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.vexor.base.ExponentialBackoff;
import org.vexor.solana.cluster.LeaderSchedule;

/// Fetches and caches leader schedules. Some RPC providers return a schedule with unassigned slots;
/// it is used, reported, and fetched again with backoff until it is complete. One thread fetches;
/// reads are thread-safe.
///
/// @param <E> the exception of the source
public final class ScheduleLoader<E extends IOException> {
  private static final long MIN_BACKOFF_NS = 1_000_000_000L;
  private static final long MAX_BACKOFF_NS = 60_000_000_000L;

  private final EpochCache.Source<LeaderSchedule, E> source;
  private final LongSupplier clockNs;
  private final EpochCache<LeaderSchedule, E> cache;
  private final NavigableMap<Long, Gaps> gapsByEpoch = new ConcurrentSkipListMap<>();

  /// The unassigned slots of a cached schedule, and when it was last requested.
  private record Gaps(long slots, long requestedNs, long backoffNs) {}

  public ScheduleLoader(EpochCache.Source<LeaderSchedule, E> source, LongSupplier clockNs) {
    this.source = source;
    this.clockNs = clockNs;
    this.cache = new EpochCache<>(this::fetch, clockNs);
  }

  /// Fetches a schedule and checks it. Returns empty unless it has fewer gaps than the cached one.
  private Optional<LeaderSchedule> fetch(long epoch) throws E {
    Gaps previous = gapsByEpoch.get(epoch);
    long backoffNs = MIN_BACKOFF_NS;
    if (previous != null) {
      // Back off before the request, which may throw.
      backoffNs = ExponentialBackoff.next(previous.backoffNs(), MAX_BACKOFF_NS);
      gapsByEpoch.put(epoch, new Gaps(previous.slots(), clockNs.getAsLong(), backoffNs));
    }
    Optional<LeaderSchedule> schedule = source.fetch(epoch);
    if (schedule.isEmpty()) {
      return schedule;
    }
    long unassignedSlots = unassignedSlots(schedule.get());
    if (previous != null && unassignedSlots >= previous.slots()) {
      return Optional.empty();
    }
    if (unassignedSlots == 0) {
      gapsByEpoch.remove(epoch);
    } else {
      gapsByEpoch.put(epoch, new Gaps(unassignedSlots, clockNs.getAsLong(), backoffNs));
    }
    return schedule;
  }

  private static long unassignedSlots(LeaderSchedule schedule) {
    return LongStream.range(schedule.firstSlot(), schedule.firstSlot() + schedule.slots())
        .filter(slot -> schedule.leader(slot).isEmpty())
        .count();
  }

  /// Fetches an epoch's schedule if it is missing, or is incomplete and its backoff has elapsed.
  ///
  /// @return whether a new or more complete schedule was cached
  public boolean load(long epoch) throws E {
    Gaps gaps = gapsByEpoch.get(epoch);
    boolean isDue =
        gaps == null
            ? cache.get(epoch).isEmpty()
            : clockNs.getAsLong() - gaps.requestedNs() >= gaps.backoffNs();
    return isDue && cache.reload(epoch);
  }

  /// Calls [#load] for every cached schedule that is incomplete.
  public void reloadIncomplete() throws E {
    for (long epoch : gapsByEpoch.descendingKeySet()) {
      boolean _ = load(epoch);
    }
  }

  /// See [EpochCache#backfill].
  public boolean backfill(long oldest, long newest) throws E {
    return cache.backfill(oldest, newest);
  }

  /// The cached schedule of an epoch, which may be incomplete.
  public Optional<LeaderSchedule> get(long epoch) {
    return cache.get(epoch);
  }

  /// All cached schedules, newest first.
  public List<LeaderSchedule> values() {
    return cache.values();
  }

  /// Describes the gaps in an epoch's cached schedule; empty if it has none.
  public Optional<String> problem(long epoch) {
    return Optional.ofNullable(gapsByEpoch.get(epoch))
        .map(
            gaps ->
                "the leader schedule of epoch %d is incomplete: %d slots have no leader"
                    .formatted(epoch, gaps.slots()));
  }

  /// Describes the gaps in the newest incomplete schedule; empty if all are complete.
  public Optional<String> problem() {
    return Optional.ofNullable(gapsByEpoch.lastEntry()).flatMap(entry -> problem(entry.getKey()));
  }

  /// Removes the schedules before `epoch`.
  public void evictBefore(long epoch) {
    cache.evictBefore(epoch);
    gapsByEpoch.headMap(epoch).clear();
  }
}
