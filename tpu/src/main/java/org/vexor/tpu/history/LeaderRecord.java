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
  private static final long NS_PER_MICRO = 1_000;

  private static final long MAX_MICROS = 600_000_000;

  private final Histogram acknowledgeLatency = new Histogram(MAX_MICROS, SIGNIFICANT_DIGITS);
  private final Histogram landingLatency = new Histogram(MAX_MICROS, SIGNIFICANT_DIGITS);
  private long sentCount;
  private long missedCount;

  void onSent() {
    sentCount++;
  }

  void onMissed() {
    missedCount++;
  }

  void onAcknowledged(long latencyNs) {
    acknowledgeLatency.recordValue(toClampedMicros(latencyNs));
  }

  void onLanded(long latencyNs) {
    landingLatency.recordValue(toClampedMicros(latencyNs));
  }

  private static long toClampedMicros(long ns) {
    return Math.clamp(ns / NS_PER_MICRO, 0, MAX_MICROS);
  }

  LeaderStatistics statistics(Pubkey leader) {
    return new LeaderStatistics(
        leader,
        sentCount,
        acknowledgeLatency.getTotalCount(),
        landingLatency.getTotalCount(),
        missedCount,
        percentileNs(acknowledgeLatency, 50),
        percentileNs(acknowledgeLatency, 99),
        percentileNs(landingLatency, 50),
        percentileNs(landingLatency, 99),
        LatencyCounts.of(acknowledgeLatency, NS_PER_MICRO),
        LatencyCounts.of(landingLatency, NS_PER_MICRO));
  }

  private static long percentileNs(Histogram histogram, double percentile) {
    return histogram.getTotalCount() == 0
        ? 0
        : histogram.getValueAtPercentile(percentile) * NS_PER_MICRO;
  }
}
