package org.vexor.serve.metrics;

import java.util.Locale;
import java.util.Map;
import org.vexor.runtime.finality.FinalBlock.How;
import org.vexor.runtime.finality.FinalityFigures;

/// Writes the Prometheus metrics on finalized blocks: counts, gaps and the time to finality.
final class FinalityMetrics implements MetricsSource {
  private static final double NS_PER_SECOND = 1e9;

  private final FinalityFigures figures;

  FinalityMetrics(FinalityFigures figures) {
    this.figures = figures;
  }

  @Override
  public void write(Exposition out) {
    String slot = "vexor_final_slot";
    out.gauge(slot, "Last finalized slot");
    figures.last().ifPresent(last -> out.sample(slot, last.block().slot(), Map.of()));
    String blocks = "vexor_final_blocks_total";
    out.counter(blocks, "Finalized blocks by kind of finality");
    for (How how : How.values()) {
      out.sample(
          blocks, figures.count(how), Map.of("finality", how.name().toLowerCase(Locale.ROOT)));
    }
    String refused = "vexor_final_certificates_refused_total";
    out.counter(refused, "Certificates that failed verification")
        .sample(refused, figures.refusals(), Map.of());
    String gaps = "vexor_final_gaps_total";
    out.counter(gaps, "Gaps reported in the finalized chain")
        .sample(gaps, figures.gaps(), Map.of());
    String gapSlots = "vexor_final_gap_slots_total";
    out.counter(gapSlots, "Slots in gaps of the finalized chain")
        .sample(gapSlots, figures.gapSlots(), Map.of());
    String median = "vexor_finality_seconds";
    out.gauge(median, "Median time from block completion to finalization, over recent blocks");
    figures.medianNs().ifPresent(ns -> out.sample(median, ns / NS_PER_SECOND, Map.of()));
  }
}
