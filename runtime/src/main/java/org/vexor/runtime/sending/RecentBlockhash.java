package org.vexor.runtime.sending;

import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import org.vexor.base.BoundedMaps;
import org.vexor.solana.Hash;

/// Chooses the blockhash for new transactions from the received blocks. It does not follow the
/// finalized chain, which a Tower cluster lacks, and which is minutes behind after an outage. One
/// thread at a time updates it; [#get] is thread-safe.
public final class RecentBlockhash {
  /// A block is chosen when this many have been built on it, so that its fork is unlikely to be
  /// dropped. Two leaders' windows.
  private static final int DEPTH = 8;

  /// If blocks are missing, one with fewer successors replaces a choice that is older than this.
  private static final int MAX_AGE_SLOTS = 32;

  private static final int MAX_BLOCKS = 256;

  private record Block(long slot, long parentSlot, Hash hash) {}

  private record Choice(long slot, Hash hash, int depth) {}

  private final NavigableMap<Long, Block> blocks = new ConcurrentSkipListMap<>();
  private volatile @Nullable Choice chosen;

  /// Records a complete block.
  ///
  /// @param newestSlot the cluster's slot; a leader can send its block long before its slot
  public void onBlock(long slot, long parentSlot, Hash hash, long newestSlot) {
    var block = new Block(slot, parentSlot, hash);
    BoundedMaps.putEvictingLowest(blocks, slot, block, MAX_BLOCKS);
    Choice choice = ancestor(block);
    if (slot <= newestSlot && choice.depth() == DEPTH) {
      offer(choice.slot(), choice.hash());
    }
  }

  /// Returns the block's oldest known ancestor within [#DEPTH], or the block itself.
  private Choice ancestor(Block block) {
    Block ancestor = block;
    int depth = 0;
    for (Block parent = blocks.get(block.parentSlot());
        parent != null && depth < DEPTH;
        parent = blocks.get(parent.parentSlot())) {
      ancestor = parent;
      depth++;
    }
    return new Choice(ancestor.slot(), ancestor.hash(), depth);
  }

  /// Chooses this block, unless a later one has been chosen.
  public void offer(long slot, Hash hash) {
    Choice current = chosen;
    if (current == null || slot > current.slot()) {
      chosen = new Choice(slot, hash, DEPTH);
    }
  }

  /// Returns the blockhash to use while the cluster is at `newestSlot`.
  public Hash get(long newestSlot) {
    Choice choice = chosen;
    if (choice == null || newestSlot - choice.slot() > MAX_AGE_SLOTS) {
      Map.Entry<Long, Block> newest = blocks.floorEntry(newestSlot);
      if (newest != null && (choice == null || newest.getKey() > choice.slot())) {
        choice = ancestor(newest.getValue());
      }
    }
    if (choice == null) {
      throw new IllegalStateException("no blockhash yet: the node has received no block");
    }
    return choice.hash();
  }
}
