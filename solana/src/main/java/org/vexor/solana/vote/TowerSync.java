package org.vexor.solana.vote;

import java.util.List;
import java.util.OptionalLong;
import org.vexor.solana.Hash;

/// A validator's complete tower, as carried by a TowerSync vote.
///
/// @param root the last rooted slot, if any
/// @param lockouts in ascending slot order, above the root; at most [#MAXIMUM_LOCKOUTS]
/// @param bankHash the bank hash of the last slot voted for
/// @param timestampSeconds the validator's Unix time
/// @param blockId the block ID of the last slot voted for
public record TowerSync(
    OptionalLong root,
    List<Lockout> lockouts,
    Hash bankHash,
    OptionalLong timestampSeconds,
    Hash blockId) {
  /// The maximum number of lockouts in a tower (Agave's `MAX_LOCKOUT_HISTORY`).
  public static final int MAXIMUM_LOCKOUTS = 31;

  /// Copies the list.
  ///
  /// @throws IllegalArgumentException if the slots decrease or there are too many lockouts
  public TowerSync {
    lockouts = List.copyOf(lockouts);
    if (lockouts.size() > MAXIMUM_LOCKOUTS) {
      throw new IllegalArgumentException(
          "a tower has at most " + MAXIMUM_LOCKOUTS + " lockouts, not " + lockouts.size());
    }
    long previous = root.orElse(0);
    for (Lockout lockout : lockouts) {
      if (Long.compareUnsigned(lockout.slot(), previous) < 0) {
        throw new IllegalArgumentException(
            "tower slots must increase, but slot " + lockout.slot() + " follows slot " + previous);
      }
      previous = lockout.slot();
    }
  }
}
