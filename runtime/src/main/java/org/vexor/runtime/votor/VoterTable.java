package org.vexor.runtime.votor;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.vexor.solana.Pubkey;
import org.vexor.solana.certificate.RankMap;
import org.vexor.solana.certificate.RankedValidator;

/// The time of each validator's last vote, and the latency of recent votes. Thread-safe.
final class VoterTable {
  private static final long SILENT_AFTER_NS = 10_000_000_000L;
  private static final int MAX_SAMPLES = 256;

  private final Map<Pubkey, Long> lastVoteNs = new HashMap<>();
  private final long[] latenciesNs = new long[MAX_SAMPLES];
  private int votes;

  /// @param votedStake the stake, in lamports, of the validators that voted recently
  /// @param silent the other validators, by descending stake
  record Participation(int voters, long votedStake, List<RankedValidator> silent) {}

  /// Records a vote.
  ///
  /// @param latencyNs the time since this node completed the block; empty if it has not
  synchronized void recordVote(Pubkey voter, OptionalLong latencyNs, long nowNs) {
    lastVoteNs.put(voter, nowNs);
    latencyNs.ifPresent(ns -> latenciesNs[votes++ % MAX_SAMPLES] = ns);
  }

  synchronized Participation participation(RankMap ranks, long nowNs) {
    List<RankedValidator> silent = new ArrayList<>();
    long stake = 0;
    for (RankedValidator each : ranks.validators()) {
      Long lastNs = lastVoteNs.get(each.identity());
      if (lastNs != null && nowNs - lastNs < SILENT_AFTER_NS) {
        stake += each.stake();
      } else {
        silent.add(each);
      }
    }
    return new Participation(ranks.validators().size() - silent.size(), stake, silent);
  }

  /// The median latency of the recent votes.
  synchronized OptionalLong medianLatencyNs() {
    int count = Math.min(votes, MAX_SAMPLES);
    long[] sorted = Arrays.copyOf(latenciesNs, count);
    Arrays.sort(sorted);
    return count == 0 ? OptionalLong.empty() : OptionalLong.of(sorted[count / 2]);
  }
}
