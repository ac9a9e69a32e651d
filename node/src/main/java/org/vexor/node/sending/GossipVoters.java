package org.vexor.node.sending;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.vexor.gossip.crds.CrdsData;
import org.vexor.solana.Pubkey;
import org.vexor.solana.transaction.TransactionRefusal;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.solana.vote.VoteParseResult;
import org.vexor.solana.vote.VoteTransactions;

/// Tracks the nodes whose votes arrive through gossip. The leaders are among these nodes. Only one
/// thread may call [#onVote]; the other methods are thread-safe.
public final class GossipVoters {
  /// The maximum number of tracked voters, well above the number of validators of any cluster.
  private static final int MAX_VOTERS = 16_384;

  private final Map<Pubkey, Long> lastVotedSlots = new ConcurrentHashMap<>();
  private final TransactionView view = new TransactionView();
  private volatile long highestSlot = -1;

  /// Records a vote from gossip, or ignores it if it is malformed. The caller must have verified
  /// the signature of the gossip value.
  public void onVote(CrdsData.Vote vote) {
    byte[] bytes = vote.transaction().bytes();
    if (view.parseExact(bytes, 0, bytes.length) != TransactionRefusal.NONE
        || !(VoteTransactions.read(view) instanceof VoteParseResult.Vote parsed)
        || parsed.vote().tower().lockouts().isEmpty()
        || (lastVotedSlots.size() >= MAX_VOTERS && !lastVotedSlots.containsKey(vote.owner()))) {
      return;
    }
    long slot = parsed.vote().tower().lockouts().getLast().slot();
    long lastVotedSlot = lastVotedSlots.merge(vote.owner(), slot, Math::max);
    highestSlot = Math.max(highestSlot, lastVotedSlot);
  }

  /// All voters, ordered by their last voted slot, highest first.
  public List<Pubkey> all() {
    return Map.copyOf(lastVotedSlots).entrySet().stream()
        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /// The highest slot voted for; negative before the first vote. The value is not trustworthy,
  /// because any voter can claim any slot.
  public long newestSlot() {
    return highestSlot;
  }
}
