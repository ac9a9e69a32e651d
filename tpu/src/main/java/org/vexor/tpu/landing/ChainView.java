package org.vexor.tpu.landing;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The ancestry of the newest received block. It counts blocks, and shows which forks the cluster
/// has left, without an RPC node. It is not verified by votes, so it may pause or resume retries,
/// but never proves a result. Immutable.
final class ChainView {
  /// The number of blocks covered, which exceeds the lifetime of a blockhash.
  private static final int MAX_BLOCKS = 256;

  /// A block is settled once this many descendants, two leader windows, are linked to it.
  private static final int SETTLED_DESCENDANTS = 8;

  static final ChainView EMPTY = new ChainView(new TreeMap<>());

  private final NavigableMap<Long, Position> positions = new TreeMap<>();

  /// The place of a block in the chain.
  ///
  /// @param depth the number of later blocks
  /// @param descendants the number of later blocks that an unbroken chain of parents links to it
  private record Position(long parentSlot, int depth, int descendants) {
    boolean isSettled() {
      return descendants >= SETTLED_DESCENDANTS;
    }
  }

  /// Follows the parents from the newest block. Where one was not received, continues with the
  /// newest block before it.
  ///
  /// @param parents the parent slot of each received block
  ChainView(NavigableMap<Long, Long> parents) {
    int depth = 0;
    int descendants = 0;
    Map.Entry<Long, Long> block = parents.lastEntry();
    while (block != null && depth < MAX_BLOCKS) {
      long parentSlot = block.getValue();
      positions.put(block.getKey(), new Position(parentSlot, depth++, descendants++));
      block = parents.floorEntry(parentSlot);
      if (block == null || block.getKey() != parentSlot) {
        positions.put(parentSlot, new Position(parentSlot - 1, depth++, descendants));
        descendants = 0;
      }
    }
  }

  /// The slot of the newest block; 0 if there is none.
  long newestSlot() {
    return positions.isEmpty() ? 0 : positions.lastKey();
  }

  /// The number of known blocks after `slot`.
  int blocksAfter(long slot) {
    Map.Entry<Long, Position> next = positions.higherEntry(slot);
    return next == null ? 0 : next.getValue().depth() + 1;
  }

  /// Whether the chain passes over `slot`.
  boolean skips(long slot) {
    Map.Entry<Long, Position> next = positions.ceilingEntry(slot);
    return next != null && next.getKey() != slot && next.getValue().parentSlot() < slot;
  }

  /// Whether so many blocks are linked to `slot` that it is unlikely to change there, whether it
  /// includes or skips that slot.
  boolean isSettled(long slot) {
    Map.Entry<Long, Position> next = positions.ceilingEntry(slot);
    return next != null && next.getValue().parentSlot() < slot && next.getValue().isSettled();
  }
}
