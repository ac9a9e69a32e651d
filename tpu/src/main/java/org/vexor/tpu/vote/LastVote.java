package org.vexor.tpu.vote;

import java.util.OptionalLong;
import org.vexor.solana.Hash;
import org.vexor.solana.vote.TowerSync;

/// The most recently recorded vote.
///
/// @param slot the slot voted for, which is the last slot of the vote's tower
/// @param root the root slot of the tower, if it has one
/// @param bankHash the bank hash of `slot`
public record LastVote(long slot, OptionalLong root, Hash bankHash) {
  /// Extracts the slot, root and bank hash from a tower, which must have at least one slot.
  static LastVote of(TowerSync tower) {
    return new LastVote(tower.lockouts().getLast().slot(), tower.root(), tower.bankHash());
  }
}
