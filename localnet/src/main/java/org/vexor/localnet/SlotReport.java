package org.vexor.localnet;

import java.util.List;
import java.util.Optional;

/// The outcome of one produced slot.
///
/// @param slot the slot
/// @param leader the leader's index
/// @param shreds the number of data and coding shreds produced
/// @param recovered shreds recovered by erasure coding, over all nodes
/// @param transactions the number of transactions in the block
/// @param completeOn the number of nodes with a complete block, including the leader
/// @param nodes the number of nodes that the leader could reach, including itself
/// @param completeNs the time from the first shred to the last completion
/// @param missingOn the indexes of nodes without the block
/// @param differentOn the indexes of nodes whose block differs from the leader's
/// @param finality the slot's finalization; empty with Tower
public record SlotReport(
    long slot,
    int leader,
    int shreds,
    int recovered,
    int transactions,
    int completeOn,
    int nodes,
    long completeNs,
    List<Integer> missingOn,
    List<Integer> differentOn,
    Optional<SlotFinality> finality) {
  /// Returns whether every reachable node has exactly the leader's block and, with Alpenglow, has
  /// finalized it.
  public boolean isGood() {
    return completeOn == nodes
        && differentOn.isEmpty()
        && finality.map(SlotFinality::finalOn).orElse(nodes) == nodes;
  }
}
