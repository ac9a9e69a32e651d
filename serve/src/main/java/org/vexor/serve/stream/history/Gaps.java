package org.vexor.serve.stream.history;

import java.lang.System.Logger.Level;
import java.util.Optional;
import org.vexor.turbine.store.ChainEntry;

/// Counts and logs the gaps in the streams: ranges of slots whose blocks could not be delivered.
/// The getters are thread-safe.
public final class Gaps {
  private static final System.Logger LOG = System.getLogger(Gaps.class.getName());

  /// One minute in timer ticks: how long a gap counts as recent, and how long similar gaps are not
  /// logged.
  private static final int RECENT_TICKS = 60_000 / EventDispatcher.TICK_MS;

  private final GapLog log = new GapLog();
  private volatile Optional<ChainEntry.Gap> recent = Optional.empty();
  private int ticksSinceGap;

  /// The remaining ticks during which a gap is not logged if it has the same reason as the previous
  /// gap.
  private int logSuppressionTicks;

  void add(ChainEntry.Gap gap) {
    log.add(gap, System.nanoTime());
    if (logSuppressionTicks == 0
        || !recent.map(ChainEntry.Gap::reason).equals(Optional.of(gap.reason()))) {
      LOG.log(Level.WARNING, "streams: " + gap.describe());
      logSuppressionTicks = RECENT_TICKS;
    }
    recent = Optional.of(gap);
    ticksSinceGap = 0;
  }

  /// Advances the timers. Call it every [EventDispatcher#TICK_MS] milliseconds.
  void tick() {
    logSuppressionTicks = Math.max(0, logSuppressionTicks - 1);
    if (recent.isPresent() && ++ticksSinceGap > RECENT_TICKS) {
      recent = Optional.empty();
    }
  }

  public long count() {
    return snapshot().gaps();
  }

  /// The totals and the most recent gaps, with times of `System.nanoTime`.
  public GapLog.Snapshot snapshot() {
    return log.snapshot();
  }

  /// The latest gap, if it occurred within the last minute.
  public Optional<ChainEntry.Gap> recent() {
    return recent;
  }
}
