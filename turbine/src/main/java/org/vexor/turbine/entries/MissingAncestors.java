package org.vexor.turbine.entries;

import java.util.NavigableSet;

/// Determines the gap for a missing block when no finalized chain tells its ancestors.
public final class MissingAncestors {
  /// The number of slots after which a fork is taken as decided: the depth of a Tower root.
  public static final int MAX_FORK_SLOTS = 32;

  private MissingAncestors() {}

  /// Returns the first slot of the gap that ends with the missing block of `lastSlot`. That is the
  /// slot after the preceding block, or the first recent slot without a block: the blocks that skip
  /// it may be on a dead fork.
  ///
  /// @param blocks the slots of the complete blocks from `nextSlot` on
  /// @param nextSlot the lowest slot that is not settled
  public static long firstSlot(NavigableSet<Long> blocks, long nextSlot, long lastSlot) {
    long holeSlot = slotAfterPreviousBlock(blocks, nextSlot, lastSlot);
    for (long slot : blocks.subSet(holeSlot - MAX_FORK_SLOTS, holeSlot)) {
      long skippedSlot = slotAfterPreviousBlock(blocks, nextSlot, slot);
      if (skippedSlot < slot) {
        return skippedSlot;
      }
    }
    return holeSlot;
  }

  private static long slotAfterPreviousBlock(NavigableSet<Long> blocks, long nextSlot, long slot) {
    Long previousSlot = blocks.lower(slot);
    return previousSlot == null ? nextSlot : previousSlot + 1;
  }
}
