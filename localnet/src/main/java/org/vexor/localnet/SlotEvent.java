package org.vexor.localnet;

import org.vexor.turbine.block.BlockListener.AbandonReason;
import org.vexor.turbine.block.BlockSummary;

/// What the leader and the receivers tell the tracker.
sealed interface SlotEvent {
  long slot();

  /// The leader has sent its block out.
  ///
  /// @param parent slot of the block below
  /// @param audience bits of the nodes that it could reach, its own among them
  record Produced(
      long slot,
      int leader,
      long firstSentNs,
      long lastSentNs,
      MadeBlock block,
      long parent,
      long audience)
      implements SlotEvent {}

  /// A node knows that the slot's block is final, and with it those below.
  record Finalized(long slot, int node, long atNs, boolean isFast) implements SlotEvent {}

  /// The leader was so late that the slot's time had passed.
  record Skipped(long slot, int leader, long lateNs) implements SlotEvent {}

  /// A node has every data shred.
  record Completed(long slot, int node, long atNs, BlockSummary block) implements SlotEvent {}

  /// A node gave the slot up.
  record Abandoned(long slot, int node, AbandonReason reason, BlockSummary partial)
      implements SlotEvent {}
}
