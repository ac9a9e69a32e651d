package org.vexor.serve.stream.history;

import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.vexor.turbine.store.ChainEntry;

/// Counts and logs the gaps in the streams: ranges of slots whose blocks could not be delivered.
/// The getters are thread-safe.
public final class Gaps {
  private static final System.Logger LOG = System.getLogger(Gaps.class.getName());
  private static final int RECENT_TICKS = 60_000 / Feed.TICK_MS;

  private final AtomicLong count = new AtomicLong();
  private volatile Optional<ChainEntry.Gap> recent = Optional.empty();
  private int ticksSinceGap;

  /// The ticks that must pass before another gap with the same reason is logged.
  private int logSuppressionTicks;

  void add(ChainEntry.Gap gap) {
    count.incrementAndGet();
    if (logSuppressionTicks == 0
        || !recent.map(ChainEntry.Gap::reason).equals(Optional.of(gap.reason()))) {
      LOG.log(Level.WARNING, "streams: " + gap.describe());
      logSuppressionTicks = RECENT_TICKS;
    }
    recent = Optional.of(gap);
    ticksSinceGap = 0;
  }

  void tick() {
    logSuppressionTicks = Math.max(0, logSuppressionTicks - 1);
    if (recent.isPresent() && ++ticksSinceGap > RECENT_TICKS) {
      recent = Optional.empty();
    }
  }

  public long count() {
    return count.get();
  }

  /// The latest gap, if it occurred within the last minute.
  public Optional<ChainEntry.Gap> recent() {
    return recent;
  }
}
