package org.vexor.serve.metrics;

import java.util.List;
import java.util.Map;
import org.vexor.runtime.finality.FinalBlock.Evidence;
import org.vexor.runtime.finality.FinalityStatistics;

/// Writes the Prometheus metrics on finalized blocks: counts, gaps and the time to finality.
final class FinalityMetrics implements MetricsSource {
  private static final double NS_PER_SECOND = 1e9;

  private final FinalityStatistics stats;

  FinalityMetrics(FinalityStatistics stats) {
    this.stats = stats;
  }

  @Override
  public void write(Exposition out) {
    String slotMetric = "vexor_final_slot";
    out.gauge(slotMetric, "Last finalized slot");
    stats.lastVerified().ifPresent(last -> out.sample(slotMetric, last.block().slot(), Map.of()));
    String blocksMetric = "vexor_final_blocks_total";
    out.counter(blocksMetric, "Finalized blocks by kind of finality");
    for (Evidence kind : List.of(Evidence.FAST, Evidence.SLOW, Evidence.ANCESTOR)) {
      out.sample(blocksMetric, stats.count(kind), Map.of("finality", kind.label()));
    }
    String refusedMetric = "vexor_final_certificates_refused_total";
    out.counter(refusedMetric, "Certificates that failed verification")
        .sample(refusedMetric, stats.refusals(), Map.of());
    String gapsMetric = "vexor_final_gaps_total";
    out.counter(gapsMetric, "Gaps reported in the finalized chain")
        .sample(gapsMetric, stats.gaps(), Map.of());
    String gapSlotsMetric = "vexor_final_gap_slots_total";
    out.counter(gapSlotsMetric, "Slots in gaps of the finalized chain")
        .sample(gapSlotsMetric, stats.gapSlots(), Map.of());
    String medianMetric = "vexor_finality_seconds";
    out.gauge(
        medianMetric, "Median time from block completion to finalization, over recent blocks");
    stats.medianNs().ifPresent(ns -> out.sample(medianMetric, ns / NS_PER_SECOND, Map.of()));
  }
}
