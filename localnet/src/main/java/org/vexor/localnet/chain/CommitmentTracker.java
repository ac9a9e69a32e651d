package org.vexor.localnet.chain;

import java.util.HashMap;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.vexor.solana.Pubkey;
import org.vexor.solana.vote.TowerSync;

/// Computes the confirmed and rooted slots from the validators' latest votes. Guarded by the lock
/// of its [ChainView].
final class CommitmentTracker {
  private final Map<Pubkey, Long> stakes;
  private final long total;
  private final Map<Pubkey, VoteState> voteStates = new HashMap<>();

  private record VoteState(long voted, long root) {
    private static final VoteState NONE = new VoteState(0, 0);
  }

  /// @param stakes lamports by vote account
  CommitmentTracker(Map<Pubkey, Long> stakes) {
    this.stakes = Map.copyOf(stakes);
    total = stakes.values().stream().mapToLong(Long::longValue).sum();
  }

  void voted(Pubkey voteAccount, TowerSync tower) {
    if (!stakes.containsKey(voteAccount) || tower.lockouts().isEmpty()) {
      return;
    }
    VoteState now = new VoteState(tower.lockouts().getLast().slot(), tower.root().orElse(0));
    voteStates.merge(
        voteAccount, now, (before, after) -> after.voted() > before.voted() ? after : before);
  }

  /// Records an Alpenglow vote, which is not in a block.
  void voted(Pubkey voteAccount, long slot, long root) {
    voteStates.put(voteAccount, new VoteState(slot, root));
  }

  /// Returns the highest slot at or above which more than two thirds of the stake has voted. This
  /// assumes a single fork.
  long confirmed() {
    return supermajority(VoteState::voted);
  }

  /// Returns the highest slot that more than two thirds of the stake has rooted.
  long rooted() {
    return supermajority(VoteState::root);
  }

  /// Returns a vote account's last voted slot, or 0.
  long votedBy(Pubkey voteAccount) {
    return voteStates.getOrDefault(voteAccount, VoteState.NONE).voted();
  }

  /// Returns a vote account's root slot, or 0.
  long rootOf(Pubkey voteAccount) {
    return voteStates.getOrDefault(voteAccount, VoteState.NONE).root();
  }

  private long supermajority(ToLongFunction<VoteState> slotOf) {
    long best = 0;
    for (VoteState candidate : voteStates.values()) {
      long slot = slotOf.applyAsLong(candidate);
      long stake = 0;
      for (Map.Entry<Pubkey, VoteState> each : voteStates.entrySet()) {
        if (slotOf.applyAsLong(each.getValue()) >= slot) {
          stake += stakes.getOrDefault(each.getKey(), 0L);
        }
      }
      if (slot > best && stake > total / 3 * 2) {
        best = slot;
      }
    }
    return best;
  }
}
