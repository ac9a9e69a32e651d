package org.vexor.localnet;

import org.vexor.solana.Epochs;

/// How often leaders abort a block or change its parent, as Agave leaders do. Periods are in leader
/// windows of four slots; 0 means never.
///
/// @param abortEvery the period of the windows whose last block is aborted
/// @param updateParentEvery the period of the windows whose first block starts on the last block of
///   the previous window, which is skipped, and then changes its parent. It takes precedence over
///   an abort of that last block
public record LeaderFaults(int abortEvery, int updateParentEvery) {
  /// Every block is completed on its first parent.
  public static final LeaderFaults NONE = new LeaderFaults(0, 0);

  /// @throws IllegalArgumentException if a period is negative
  public LeaderFaults {
    if (abortEvery < 0 || updateParentEvery < 0) {
      throw new IllegalArgumentException(
          "periods must be 0 or more, got %d and %d".formatted(abortEvery, updateParentEvery));
    }
  }

  boolean aborts(long slot) {
    return endsPeriod(slot, abortEvery) && !isOptimisticParent(slot);
  }

  /// Returns whether the end of the slot's block reaches only the next leader, which builds on it.
  boolean isOptimisticParent(long slot) {
    return endsPeriod(slot, updateParentEvery);
  }

  private static boolean endsPeriod(long slot, int windows) {
    // The first window has no timeout, so a missing block there would stop the cluster.
    return windows > 0
        && slot >= Epochs.LEADER_WINDOW_SLOTS
        && (slot + 1) % ((long) windows * Epochs.LEADER_WINDOW_SLOTS) == 0;
  }
}
