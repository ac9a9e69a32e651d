package org.vexor.localnet.chain;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.vexor.solana.Hash;
import org.vexor.solana.vote.Lockout;
import org.vexor.solana.vote.TowerSync;

/// A validator's Tower BFT vote stack. Each vote doubles the lockouts of those that it confirms,
/// and the 32nd roots the oldest (process_next_vote_slot in the vote program). Not thread-safe.
public final class Tower {
  private final List<Lockout> lockouts = new ArrayList<>();
  private OptionalLong root = OptionalLong.empty();

  /// Votes for a slot above the last voted one, and returns the new tower.
  ///
  /// @param bankHash a stand-in, since the localnet computes no bank hash
  /// @param blockId the id of the block in that slot
  public TowerSync vote(long slot, Hash bankHash, long timestampSeconds, Hash blockId) {
    while (!lockouts.isEmpty() && lastLockedOutSlot(lockouts.getLast()) < slot) {
      lockouts.removeLast();
    }
    if (lockouts.size() == TowerSync.MAXIMUM_LOCKOUTS) {
      root = OptionalLong.of(lockouts.removeFirst().slot());
    }
    lockouts.add(new Lockout(slot, 1));
    int depth = lockouts.size();
    for (int i = 0; i < depth; i++) {
      Lockout lockout = lockouts.get(i);
      if (depth > i + lockout.confirmationCount()) {
        lockouts.set(i, new Lockout(lockout.slot(), lockout.confirmationCount() + 1));
      }
    }
    return new TowerSync(root, lockouts, bankHash, OptionalLong.of(timestampSeconds), blockId);
  }

  private static long lastLockedOutSlot(Lockout lockout) {
    return lockout.slot() + (1L << lockout.confirmationCount());
  }
}
