package org.vexor.tpu.vote;

import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;
import org.vexor.solana.vote.TowerSync;

/// Double-vote protection: admits a vote only if its slot is higher than that of the last admitted
/// vote, and its root is not lower. Not thread-safe.
public interface VoteGate {
  /// Checks a vote, and records it if it is admitted.
  ///
  /// @throws IOException if it cannot be recorded; the vote must not be sent
  GuardVerdict admit(TowerSync tower) throws IOException;

  /// The most recently admitted vote.
  Optional<LastVote> last();

  /// Checks a vote against the last admitted one, without recording it.
  static GuardVerdict judge(TowerSync tower, Optional<LastVote> last) {
    if (tower.lockouts().isEmpty()) {
      return GuardVerdict.NO_SLOT;
    }
    if (last.isEmpty()) {
      return GuardVerdict.ADMITTED;
    }
    int slotComparison = Long.compareUnsigned(tower.lockouts().getLast().slot(), last.get().slot());
    if (slotComparison <= 0) {
      return slotComparison < 0 ? GuardVerdict.LOWER_SLOT : GuardVerdict.SAME_SLOT;
    }
    OptionalLong root = tower.root();
    OptionalLong lastRoot = last.get().root();
    boolean hasLowerRoot =
        lastRoot.isPresent()
            && (root.isEmpty() || Long.compareUnsigned(root.getAsLong(), lastRoot.getAsLong()) < 0);
    return hasLowerRoot ? GuardVerdict.LOWER_ROOT : GuardVerdict.ADMITTED;
  }

  /// Returns a gate that keeps the last vote only in memory. Use it only for test clusters that do
  /// not outlive this process.
  static VoteGate inMemory() {
    return new VoteGate() {
      private Optional<LastVote> last = Optional.empty();

      @Override
      public GuardVerdict admit(TowerSync tower) {
        GuardVerdict verdict = judge(tower, last);
        if (verdict == GuardVerdict.ADMITTED) {
          last = Optional.of(LastVote.of(tower));
        }
        return verdict;
      }

      @Override
      public Optional<LastVote> last() {
        return last;
      }
    };
  }
}
