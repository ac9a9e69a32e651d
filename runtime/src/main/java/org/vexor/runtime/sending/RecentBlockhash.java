package org.vexor.runtime.sending;

import java.util.NavigableMap;
import java.util.TreeMap;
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

  private final NavigableMap<Long, Block> blocks = new TreeMap<>();
  private long chosenSlot = Integer.MIN_VALUE;
  private volatile @Nullable Hash chosen;

  public void onBlock(long slot, long parentSlot, Hash hash) {
    var ancestor = new Block(slot, parentSlot, hash);
    BoundedMaps.putEvictingLowest(blocks, slot, ancestor, MAX_BLOCKS);
    int depth = 0;
    for (Block parent = blocks.get(parentSlot);
        parent != null && depth < DEPTH;
        parent = blocks.get(parent.parentSlot())) {
      ancestor = parent;
      depth++;
    }
    if (depth == DEPTH || slot - chosenSlot > MAX_AGE_SLOTS) {
      offer(ancestor.slot(), ancestor.hash());
    }
  }

  /// Chooses this block, unless a later one has been chosen.
  public void offer(long slot, Hash hash) {
    if (slot > chosenSlot) {
      chosenSlot = slot;
      chosen = hash;
    }
  }

  public Hash get() {
    Hash hash = chosen;
    if (hash == null) {
      throw new IllegalStateException("no blockhash yet: the node has received no block");
    }
    return hash;
  }
}
