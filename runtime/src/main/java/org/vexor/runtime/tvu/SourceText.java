package org.vexor.runtime.tvu;

import java.util.Locale;
import org.vexor.turbine.source.Standing;

/// Formats the statistics of a shred source.
public final class SourceText {
  private static final double NS_PER_MS = 1e6;

  private SourceText() {}

  /// For example `1,200 shreds, first 800 times, median lead 1.25 ms`.
  public static String of(Standing standing) {
    String lead =
        standing.medianLeadNs().isEmpty()
            ? ""
            : String.format(
                Locale.ROOT,
                ", median lead %.2f ms",
                standing.medianLeadNs().getAsLong() / NS_PER_MS);
    String lost = standing.lost() == 0 ? "" : ", %,d lost".formatted(standing.lost());
    return "%,d shreds, first %,d times".formatted(standing.shreds(), standing.first())
        + lead
        + lost;
  }
}
