package org.vexor.runtime.votor;

import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.vexor.runtime.finality.FinalityTracker;
import org.vexor.solana.Pubkey;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.certificate.Finality;
import org.vexor.solana.certificate.Vote;
import org.vexor.votor.VotorListener;

/// Collects vote statistics, and passes finalizations to the [FinalityTracker].
public final class VotorMonitor implements VotorListener {
  private final FinalityTracker finality;
  private final VoterTable voters = new VoterTable();
  private final Map<String, LongAdder> refused = new ConcurrentHashMap<>();

  public VotorMonitor(FinalityTracker finality) {
    this.finality = finality;
  }

  @Override
  public void finalized(Finality last) {
    finality.finalized(last);
  }

  @Override
  public void voteReceived(Pubkey sender, Vote vote) {
    OptionalLong ageNs =
        vote.blockId().isEmpty()
            ? OptionalLong.empty()
            : finality.sinceCompleteNs(new BlockRef(vote.slot(), vote.blockId().get()));
    voters.recordVote(sender, ageNs, System.nanoTime());
  }

  @Override
  public void refused(Pubkey sender, Enum<?> reason) {
    refused.computeIfAbsent(reason.name(), _ -> new LongAdder()).increment();
  }

  VoterTable voters() {
    return voters;
  }

  /// The number of rejected messages by reason. Thread-safe.
  public Map<String, Long> refusals() {
    Map<String, Long> counts = new TreeMap<>();
    refused.forEach((reason, count) -> counts.put(reason, count.sum()));
    return counts;
  }
}
