package org.vexor.tpu.landing;

import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import org.vexor.base.BoundedMaps;
import org.vexor.solana.Hash;

/// Records the parents and blockhashes of recent blocks, and the recent slots that the finalized
/// chain has skipped. Thread-safe.
final class RecentBlocks {
  /// The maximum number of blocks kept, and the number of recent slots for which skips are kept.
  private static final int CAPACITY = 1_024;

  private final Map<Hash, Long> slotByBlockhash = BoundedMaps.fifo(CAPACITY);
  private final NavigableMap<Long, Long> parents = new TreeMap<>();
  private final NavigableSet<Long> skippedSlots = new TreeSet<>();
  private volatile ChainView chain = ChainView.EMPTY;

  synchronized void addBlockhash(Hash blockhash, long slot) {
    slotByBlockhash.merge(blockhash, slot, Math::max);
  }

  /// Records a block. One whose parent is not before it is ignored.
  synchronized void addBlock(long slot, long parentSlot) {
    if (parentSlot < slot) {
      parents.put(slot, parentSlot);
      if (parents.size() > CAPACITY) {
        parents.pollFirstEntry();
      }
      chain = new ChainView(parents);
    }
  }

  /// Records a finalized block, and the slots between it and its parent as skipped.
  synchronized void onFinalized(long slot, long parentSlot) {
    addBlock(slot, parentSlot);
    for (long skippedSlot = Math.max(parentSlot + 1, slot - CAPACITY);
        skippedSlot < slot;
        skippedSlot++) {
      skippedSlots.add(skippedSlot);
    }
    skippedSlots.headSet(slot - CAPACITY).clear();
  }

  /// Returns whether the finalized chain has skipped this slot, in which case any block for it is
  /// on a dead fork.
  synchronized boolean isSkipped(long slot) {
    return skippedSlots.contains(slot);
  }

  /// Returns the slot of the newest received block with this blockhash.
  synchronized OptionalLong slotOf(Hash blockhash) {
    Long slot = slotByBlockhash.get(blockhash);
    return slot == null ? OptionalLong.empty() : OptionalLong.of(slot);
  }

  ChainView chain() {
    return chain;
  }
}
