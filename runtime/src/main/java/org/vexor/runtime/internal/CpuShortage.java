package org.vexor.runtime.internal;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.vexor.base.internal.CpuLimits.Limit;

/// Detects that the receiver is short of CPU time, and whether a cgroup's limit is the cause. One
/// thread calls [#tick]; the other methods are thread-safe.
public final class CpuShortage {
  /// The fix for delayed or dropped shreds, unless [#explain] knows a better one.
  public static final String ADD_CPU =
      "add CPU: stop other programs, use a faster host, or spread the work over more cores with"
          + " --threads dedicated, --verify-threads N or --receive-threads N";

  private static final String RAISE_LIMIT =
      "raise or remove the CPU limit: --cpus in Docker, limits.cpu in Kubernetes, or CPUQuota= in"
          + " systemd";

  private static final long MAX_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(500);

  /// A problem needs this many delayed ticks among the last ten, so that one pause is none.
  private static final int MIN_DELAYED_TICKS = 3;

  private static final int TICK_MASK = (1 << 10) - 1;

  /// A limit is the cause if it throttled at least one period in this many.
  private static final int THROTTLED_PERIOD_RATIO = 10;

  /// As long as the TVU's row reports a drop.
  private static final int THROTTLING_TICKS = 60;

  private final LongSupplier delayNs;
  private final LongSupplier drops;
  private final Supplier<List<Limit>> limits;
  private List<Limit> previousLimits = List.of();
  private long previousDrops;
  private int delayedTickBits;
  private int ticksSinceThrottling;
  private volatile Optional<Problem> delay = Optional.empty();
  private volatile Optional<String> throttling = Optional.empty();

  /// @param delayNs supplies the [QueueDelay]
  /// @param drops supplies the number of packets that were dropped at a full queue
  /// @param limits called only while shreds are delayed or dropped
  public CpuShortage(LongSupplier delayNs, LongSupplier drops, Supplier<List<Limit>> limits) {
    this.delayNs = delayNs;
    this.drops = drops;
    this.limits = limits;
  }

  /// Call it once a second.
  public void tick() {
    long waitNs = delayNs.getAsLong();
    boolean isDelayed = waitNs >= MAX_DELAY_NS;
    delayedTickBits = (delayedTickBits << 1 | (isDelayed ? 1 : 0)) & TICK_MASK;
    if (++ticksSinceThrottling > THROTTLING_TICKS) {
      throttling = Optional.empty();
    }
    long dropsNow = drops.getAsLong();
    if (isDelayed || dropsNow > previousDrops) {
      findThrottling(limits.get());
    }
    previousDrops = dropsNow;
    if (Integer.bitCount(delayedTickBits) < MIN_DELAYED_TICKS) {
      delay = Optional.empty();
    } else if (isDelayed) {
      String reason =
          String.format(Locale.ROOT, "shreds waited about %.1f s for the CPU", waitNs / 1e9);
      delay = Optional.of(new Problem(reason, ADD_CPU));
    }
  }

  private void findThrottling(List<Limit> current) {
    for (Limit limit : current) {
      Optional<Limit> before =
          previousLimits.stream().filter(each -> each.cgroup().equals(limit.cgroup())).findAny();
      long periods = limit.periods() - before.map(Limit::periods).orElse(0L);
      long throttled = limit.throttledPeriods() - before.map(Limit::throttledPeriods).orElse(0L);
      if (throttled > 0 && throttled * THROTTLED_PERIOD_RATIO >= periods) {
        ticksSinceThrottling = 0;
        throttling =
            Optional.of(
                String.format(
                    Locale.ROOT,
                    "the node was throttled by the CPU limit of %.2f cores in cgroup %s",
                    limit.cores(),
                    limit.cgroup()));
      }
    }
    previousLimits = current;
  }

  /// Returns by how much, and why, shreds have been delayed in the last ten seconds.
  public Optional<Problem> delay() {
    return delay.map(this::explain);
  }

  /// If the problem's fix is [#ADD_CPU] and a limit is the cause, returns one that names the limit.
  public Problem explain(Problem problem) {
    return throttling
        .filter(_ -> problem.action().equals(ADD_CPU))
        .map(cause -> new Problem(problem.reason() + "; " + cause, RAISE_LIMIT))
        .orElse(problem);
  }
}
