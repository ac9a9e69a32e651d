package org.vexor.localnet;

import java.util.Locale;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.vexor.solana.certificate.CertificateKind;

/// Detects that finality has stalled, and diagnoses the likely cause. Thread-safe.
final class FinalityWatch {
  /// Longer than it takes to skip the window of a leader that is down.
  private static final long AFTER_NS = 2_000_000_000L;

  private final Cluster cluster;
  private final FaultSchedule faults;
  private final LongSupplier clockNs;
  private volatile long lastSlot;
  private volatile long lastNs;
  private volatile boolean isStarted;

  FinalityWatch(Cluster cluster, FaultSchedule faults, LongSupplier clockNs) {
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
    return isStarted && forNs > AFTER_NS
        ? Optional.of(new ConsensusDriver.Standstill(forNs, why()))
        : Optional.empty();
  }

  private String why() {
    long total = 0;
    long most = 0;
    for (Cluster.Member member : cluster.members()) {
      total += member.lamports();
      long heard = 0;
      for (Cluster.Member other : cluster.members()) {
        heard += faults.hears(other.number(), member.number()) ? other.lamports() : 0;
      }
      most = Math.max(most, heard);
    }
    if (faults.isGone(cluster.leaderOf(lastSlot + 1))) {
      return "the next leader is down";
    }
    int needed = CertificateKind.FINALIZE.percent();
    return CertificateKind.isAtLeast(most, needed, total)
        ? "blocks or votes are late or lost; on a busy host, use fewer nodes or longer slots"
        : String.format(
            Locale.ROOT,
            "the largest partition has %.0f %% of the stake, finality needs %d %%",
            100.0 * most / total,
            needed);
  }
}
