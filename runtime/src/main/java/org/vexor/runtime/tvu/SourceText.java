package org.vexor.runtime.tvu;

import java.util.Locale;
import org.vexor.turbine.source.SourceStatistics;

/// Formats the statistics of a shred source.
public final class SourceText {
  private static final double NS_PER_MS = 1e6;

  private SourceText() {}

  /// For example `1,200 shreds, first 800 times, median lead 1.25 ms`.
  public static String of(SourceStatistics statistics) {
    String lead =
        statistics.medianLeadNs().isEmpty()
            ? ""
            : String.format(
                Locale.ROOT,
                ", median lead %.2f ms",
                statistics.medianLeadNs().getAsLong() / NS_PER_MS);
    String lost = statistics.lost() == 0 ? "" : ", %,d lost".formatted(statistics.lost());
    return "%,d shreds, first %,d times".formatted(statistics.shreds(), statistics.first())
        + lead
        + lost;
  }
}
