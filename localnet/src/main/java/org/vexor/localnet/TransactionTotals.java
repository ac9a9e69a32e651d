package org.vexor.localnet;

import java.util.Map;
import java.util.stream.Stream;
import org.vexor.tpu.history.LeaderStatistics;
import org.vexor.tpu.landing.EndReason;
import org.vexor.tpu.landing.SendTransactionService;

/// The outcomes of the transactions sent over QUIC.
///
/// @param sent accepted for sending
/// @param landed included in the first node's chain, excluding skipped blocks
/// @param expired not included before their blockhash expired
/// @param ended no longer tracked for another reason
/// @param open still pending at the end of the run
/// @param landP50Ns the median time from submission to inclusion, for the slowest leader
public record TransactionTotals(
    long sent, long landed, long expired, long ended, long open, long landP50Ns) {
  static TransactionTotals of(SendTransactionService service, long landed) {
    Map<EndReason, Long> counts = service.endCounts();
    long sent =
        counts.values().stream().mapToLong(Long::longValue).sum()
            - counts.getOrDefault(EndReason.REJECTED, 0L);
    long expired = counts.getOrDefault(EndReason.RETRIES_EXHAUSTED, 0L);
    long ended =
        Stream.of(EndReason.SENT_ONCE, EndReason.EVICTED, EndReason.TIMED_OUT)
            .mapToLong(reason -> counts.getOrDefault(reason, 0L))
            .sum();
    long p50 =
        service.history().leaders().stream().mapToLong(LeaderStatistics::landP50Ns).max().orElse(0);
    return new TransactionTotals(
        sent, landed, expired, ended, Math.max(0, sent - landed - expired - ended), p50);
  }
}
