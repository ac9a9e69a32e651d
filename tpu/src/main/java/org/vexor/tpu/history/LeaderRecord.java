package org.vexor.tpu.history;

import org.HdrHistogram.Histogram;
import org.vexor.solana.Pubkey;

/// The delivery counters and latency histograms of one leader. Guarded by the lock of its
/// [LeaderTable].
final class LeaderRecord {
  /// The precision of the histograms. Two significant digits give a resolution of 1 %, and take
  /// about 24 KiB per histogram.
  private static final int SIGNIFICANT_DIGITS = 2;

  /// The histograms record microseconds, up to ten minutes.
  private static final long UNIT_NS = 1_000;

  private static final long MAX_UNITS = 600_000_000;

  private final Histogram acknowledgeLatency = new Histogram(MAX_UNITS, SIGNIFICANT_DIGITS);
  private final Histogram landingLatency = new Histogram(MAX_UNITS, SIGNIFICANT_DIGITS);
  private long sentCount;

  void sent() {
    sentCount++;
  }

  void acknowledged(long latencyNs) {
    acknowledgeLatency.recordValue(units(latencyNs));
  }

  void landed(long latencyNs) {
    landingLatency.recordValue(units(latencyNs));
  }

  private static long units(long ns) {
    return Math.clamp(ns / UNIT_NS, 0, MAX_UNITS);
  }

  LeaderStatistics statistics(Pubkey leader) {
    return new LeaderStatistics(
        leader,
        sentCount,
        acknowledgeLatency.getTotalCount(),
        landingLatency.getTotalCount(),
        percentileNs(acknowledgeLatency, 50),
        percentileNs(acknowledgeLatency, 99),
        percentileNs(landingLatency, 50),
        percentileNs(landingLatency, 99),
        LatencyCounts.of(acknowledgeLatency, UNIT_NS),
        LatencyCounts.of(landingLatency, UNIT_NS));
  }

  private static long percentileNs(Histogram histogram, double percentile) {
    return histogram.getTotalCount() == 0
        ? 0
        : histogram.getValueAtPercentile(percentile) * UNIT_NS;
  }
}
