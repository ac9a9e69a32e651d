package org.vexor.runtime.tvu;

import java.math.BigDecimal;
import java.util.Locale;
import org.vexor.turbine.source.SourceCounts;
import org.vexor.turbine.source.SourceStatistics;

/// Formats the statistics of a shred source.
public final class SourceText {
  private SourceText() {}

  /// For example `1,200 shreds, first 60.0 %, delivered 99.5 %, delay p50 0 ms, p99 < 1.5 ms`.
  ///
  /// @param counts those of `source` for the period to describe
  public static String of(SourceStatistics source, SourceCounts counts) {
    String lost = source.lost() == 0 ? "" : "; %,d lost since the start".formatted(source.lost());
    if (counts.shreds() == 0) {
      return "0 shreds" + lost;
    }
    return String.format(
        Locale.ROOT,
        "%,d shreds, first %.1f %%, delivered %.1f %%, delay p50 %s, p99 %s%s",
        counts.shreds(),
        percent(counts.first(), counts),
        percent(counts.shreds(), counts),
        delay(counts.delayBoundNs(0.5)),
        delay(counts.delayBoundNs(0.99)),
        lost);
  }

  /// Returns `shreds` as a percentage of the distinct shreds of the period.
  public static double percent(long shreds, SourceCounts counts) {
    // A late copy can belong to a shred that was counted before the period.
    return 100.0 * shreds / Math.max(counts.allShreds(), counts.shreds());
  }

  /// Formats the upper bound of a delay, such as `< 1.5 ms`.
  public static String delay(long boundNs) {
    long ns = Math.min(boundNs, SourceCounts.DELAY_BOUNDS_NS.getLast());
    return (ns == 0 ? "" : ns < boundNs ? "> " : "< ")
        + BigDecimal.valueOf(ns, 6).stripTrailingZeros().toPlainString()
        + " ms";
  }
}
