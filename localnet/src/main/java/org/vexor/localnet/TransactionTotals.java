package org.vexor.localnet;

import org.vexor.tpu.history.HistoryCounts;
import org.vexor.tpu.history.HistoryListener.Step;
import org.vexor.tpu.history.LeaderStatistics;
import org.vexor.tpu.history.TransactionHistory;

/// The outcomes of the transactions sent over QUIC.
///
/// @param sent accepted for sending
/// @param landed included in the first node's chain, excluding skipped blocks
/// @param expired not included before their blockhash expired
/// @param ended abandoned for another reason
/// @param open still pending at the end of the run
/// @param landP50Ns the median time from submission to inclusion, for the slowest leader
public record TransactionTotals(
    long sent, long landed, long expired, long ended, long open, long landP50Ns) {
  static TransactionTotals of(TransactionHistory history) {
    HistoryCounts counts = history.counts();
    long sent = counts.of(Step.ACCEPTED);
    long landed = counts.of(Step.SEEN) - counts.of(Step.DROPPED);
    long expired = counts.of(Step.EXPIRED);
    long ended = counts.of(Step.ENDED) + counts.of(Step.REFUSED);
    long p50 = history.leaders().stream().mapToLong(LeaderStatistics::landP50Ns).max().orElse(0);
    return new TransactionTotals(
        sent, landed, expired, ended, Math.max(0, sent - landed - expired - ended), p50);
  }
}
