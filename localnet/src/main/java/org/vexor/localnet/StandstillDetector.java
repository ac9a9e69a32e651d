package org.vexor.localnet;

import java.util.Locale;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.vexor.solana.certificate.CertificateKind;

/// Detects that finality has stalled, and diagnoses the likely cause. Thread-safe.
final class StandstillDetector {
  /// Longer than it takes to skip the window of a leader that is down.
  private static final long TIMEOUT_NS = 2_000_000_000L;

  private final Cluster cluster;
  private final FaultSchedule faults;
  private final LongSupplier clockNs;
  private volatile long lastSlot;
  private volatile long lastNs;
  private volatile boolean isStarted;

  StandstillDetector(Cluster cluster, FaultSchedule faults, LongSupplier clockNs) {
    this.cluster = cluster;
    this.faults = faults;
    this.clockNs = clockNs;
  }

  /// Starts the timer at the first block.
  void begin(long nowNs) {
    if (!isStarted) {
      finalized(0, nowNs);
    }
  }

  void finalized(long slot, long nowNs) {
    lastSlot = slot;
    lastNs = nowNs;
    isStarted = true;
  }

  Optional<ConsensusDriver.Standstill> standstill() {
    long forNs = clockNs.getAsLong() - lastNs;
    return isStarted && forNs > TIMEOUT_NS
        ? Optional.of(new ConsensusDriver.Standstill(forNs, diagnose()))
        : Optional.empty();
  }

  private String diagnose() {
    long total = 0;
    long largestPartition = 0;
    for (Cluster.Member member : cluster.members()) {
      total += member.lamports();
      long reachableStake = 0;
      for (Cluster.Member other : cluster.members()) {
        reachableStake += faults.canReceive(other.number(), member.number()) ? other.lamports() : 0;
      }
      largestPartition = Math.max(largestPartition, reachableStake);
    }
    if (faults.isDown(cluster.leaderOf(lastSlot + 1))) {
      return "the next leader is down";
    }
    int needed = CertificateKind.FINALIZE.percent();
    return CertificateKind.isAtLeast(largestPartition, needed, total)
        ? "blocks or votes are late or lost; on a busy host, use fewer nodes or longer slots"
        : String.format(
            Locale.ROOT,
            "the largest partition has %.0f %% of the stake, finality needs %d %%",
            100.0 * largestPartition / total,
            needed);
  }
}
