package org.vexor.tpu.history;

import org.HdrHistogram.Histogram;
import org.vexor.solana.Pubkey;

/// The counters and latencies of one leader. Guarded by the lock of its [LeaderTable].
final class LeaderRecord {
  /// Two significant digits give a resolution of 1 %, and take 9 KiB for a range of minutes.
  private static final int DIGITS = 2;

  private static final long UNIT_NS = 1_000;
  private static final long MAX_UNITS = 600_000_000;

  private final Histogram acknowledge = new Histogram(MAX_UNITS, DIGITS);
  private final Histogram land = new Histogram(MAX_UNITS, DIGITS);
  private long sent;

  void sent() {
    sent++;
  }

  void acknowledged(long latencyNs) {
    acknowledge.recordValue(units(latencyNs));
  }

  void landed(long latencyNs) {
    land.recordValue(units(latencyNs));
  }

  private static long units(long ns) {
    return Math.clamp(ns / UNIT_NS, 0, MAX_UNITS);
  }

  LeaderStatistics statistics(Pubkey leader) {
    return new LeaderStatistics(
        leader,
        sent,
        acknowledge.getTotalCount(),
        land.getTotalCount(),
        at(acknowledge, 50),
        at(acknowledge, 99),
        at(land, 50),
        at(land, 99),
        LatencyCounts.of(acknowledge, UNIT_NS),
        LatencyCounts.of(land, UNIT_NS));
  }

  private static long at(Histogram histogram, double percentile) {
    return histogram.getTotalCount() == 0
        ? 0
        : histogram.getValueAtPercentile(percentile) * UNIT_NS;
  }
}
