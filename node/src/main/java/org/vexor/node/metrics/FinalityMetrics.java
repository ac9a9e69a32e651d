package org.vexor.node.metrics;

import java.util.Locale;
import java.util.Map;
import org.vexor.runtime.finality.FinalBlock.How;
import org.vexor.runtime.finality.FinalityFigures;

/// Which blocks are final.
final class FinalityMetrics implements MetricsSource {
  private static final double NS_PER_SECOND = 1e9;

  private final FinalityFigures figures;

  FinalityMetrics(FinalityFigures figures) {
    this.figures = figures;
  }

  @Override
  public void write(Exposition out) {
    String slot = "vexor_final_slot";
    out.gauge(slot, "newest slot with a certificate that makes it final");
    figures.last().ifPresent(last -> out.sample(slot, last.block().slot(), Map.of()));
    String blocks = "vexor_final_blocks_total";
    out.counter(blocks, "blocks that became final, by what made them so");
    for (How how : How.values()) {
      out.sample(
          blocks, figures.count(how), Map.of("finality", how.name().toLowerCase(Locale.ROOT)));
    }
    String refused = "vexor_final_certificates_refused_total";
    out.counter(refused, "certificates in blocks that proved nothing")
        .sample(refused, figures.refusals(), Map.of());
    String gaps = "vexor_final_gaps_total";
    out.counter(gaps, "gaps reported in the finalized chain")
        .sample(gaps, figures.gaps(), Map.of());
    String gapSlots = "vexor_final_gap_slots_total";
    out.counter(gapSlots, "slots in gaps of the finalized chain")
        .sample(gapSlots, figures.gapSlots(), Map.of());
    String median = "vexor_finality_seconds";
    out.gauge(median, "from complete to final, median of the last blocks");
    figures.medianNs().ifPresent(ns -> out.sample(median, ns / NS_PER_SECOND, Map.of()));
  }
}
