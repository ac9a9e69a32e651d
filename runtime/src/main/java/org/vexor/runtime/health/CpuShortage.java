package org.vexor.runtime.health;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.vexor.base.CpuLimits.Limit;

/// Detects that the receiver is short of CPU time, and whether a cgroup's limit is the cause. One
/// thread calls [#tick]; the other methods are thread-safe.
public final class CpuShortage {
  /// The fix for delayed or dropped shreds, unless a limit is known to be the cause.
  public static final String ADD_CPU =
      "add CPU: raise any CPU limit, stop other programs, or spread the work over more cores with"
          + " --threads dedicated, --verify-threads N or --receive-threads N";

  private static final String RAISE_LIMIT =
      "raise or remove the CPU limit: --cpus in Docker, limits.cpu in Kubernetes, or CPUQuota= in"
          + " systemd";

  private static final long MAX_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(500);

  /// A problem needs a shortage in this many of the last ten ticks, so that one pause is none.
  private static final int MIN_SHORT_TICKS = 3;

  private static final int TICK_MASK = (1 << 10) - 1;

  /// A limit is the cause if it throttled at least one period in this many.
  private static final int THROTTLED_PERIOD_RATIO = 10;

  private final LongSupplier delayNs;
  private final LongSupplier drops;
  private final Supplier<List<Limit>> limits;
  private List<Limit> previousLimits = List.of();
  private long previousDrops;
  // One bit for each of the last ten ticks.
  private int lateOrLossyTicks;
  private int shortTicks;

  private volatile Optional<Problem> problem = Optional.empty();

  /// @param delayNs supplies the [QueueDelay]
  /// @param drops supplies the number of packets that were dropped at a full queue
  /// @param limits called only if shreds were recently delayed or dropped
  public CpuShortage(LongSupplier delayNs, LongSupplier drops, Supplier<List<Limit>> limits) {
    this.delayNs = delayNs;
    this.drops = drops;
    this.limits = limits;
  }

  /// Call it once a second.
  public void tick() {
    long waitNs = delayNs.getAsLong();
    boolean isDelayed = waitNs >= MAX_DELAY_NS;
    long dropsNow = drops.getAsLong();
    boolean isDropping = dropsNow > previousDrops;
    previousDrops = dropsNow;
    lateOrLossyTicks = record(lateOrLossyTicks, isDelayed || isDropping);
    List<Limit> current = lateOrLossyTicks == 0 ? List.of() : limits.get();
    Optional<Limit> throttling = current.stream().filter(this::hasThrottled).findFirst();
    previousLimits = current;
    // A small buffer overflows before its shreds have waited long.
    boolean isShort = isDelayed || (isDropping && throttling.isPresent());
    shortTicks = record(shortTicks, isShort);
    if (Integer.bitCount(shortTicks) < MIN_SHORT_TICKS) {
      problem = Optional.empty();
    } else if (isShort) {
      String effect =
          isDelayed
              ? String.format(Locale.ROOT, "shreds waited about %.1f s for the CPU", waitNs / 1e9)
              : "shreds were dropped at a full buffer";
      problem =
          throttling
              .map(
                  limit ->
                      new Problem(
                          Problem.Kind.BAD_SHREDS, effect + "; " + describe(limit), RAISE_LIMIT))
              .or(() -> Optional.of(new Problem(Problem.Kind.BAD_SHREDS, effect, ADD_CPU)));
    }
  }

  private static int record(int tickBits, boolean value) {
    return (tickBits << 1 | (value ? 1 : 0)) & TICK_MASK;
  }

  private boolean hasThrottled(Limit now) {
    for (Limit before : previousLimits) {
      if (before.cgroup().equals(now.cgroup())) {
        long throttled = now.throttledPeriods() - before.throttledPeriods();
        return throttled > 0
            && throttled * THROTTLED_PERIOD_RATIO >= now.periods() - before.periods();
      }
    }
    return false;
  }

  private static String describe(Limit limit) {
    return String.format(
        Locale.ROOT,
        "the node was throttled by the CPU limit of %.2f cores in cgroup %s",
        limit.cores(),
        limit.cgroup());
  }

  /// Returns how, and why, the receiver has been short of CPU time in the last ten seconds.
  public Optional<Problem> problem() {
    return problem;
  }
}
