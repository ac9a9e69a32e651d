package org.vexor.localnet;

import org.vexor.turbine.block.BlockListener.AbandonReason;
import org.vexor.turbine.block.BlockSummary;

/// An event that leaders and receivers report to the [SlotTracker].
sealed interface SlotEvent {
  long slot();

  /// The leader has broadcast its block.
  ///
  /// @param parent the parent slot
  /// @param recipients the bit set of nodes that it could reach, including itself
  record Produced(
      long slot,
      int leader,
      long firstSentNs,
      long lastSentNs,
      ProducedBlock block,
      long parent,
      long recipients)
      implements SlotEvent {}

  /// A node has finalized the slot's block, and so its ancestors.
  record Finalized(long slot, int node, long atNs, boolean isFast) implements SlotEvent {}

  /// The slot ended before its leader could start it.
  record Skipped(long slot, int leader, long lateNs) implements SlotEvent {}

  /// A node has received all data shreds.
  record Completed(long slot, int node, long atNs, BlockSummary block) implements SlotEvent {}

  /// A node has abandoned the incomplete slot.
  record Abandoned(long slot, int node, AbandonReason reason, BlockSummary partial)
      implements SlotEvent {}
}
