package org.vexor.runtime.finality;

import java.util.Collection;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import org.vexor.solana.certificate.BlockRef;

/// The complete blocks that may still be finalized: for each slot the one that completed last. One
/// writer; lookups are thread-safe.
final class CompletedBlocks {
  record Completed(BlockRef block, BlockRef parent, long timeNs) {}

  private final NavigableMap<Long, Completed> bySlot = new ConcurrentSkipListMap<>();
  private final int capacity;

  CompletedBlocks(int capacity) {
    this.capacity = capacity;
  }

  void add(Completed block) {
    bySlot.put(block.block().slot(), block);
    if (bySlot.size() > capacity) {
      bySlot.pollFirstEntry();
    }
  }

  @Nullable Completed find(BlockRef block) {
    Completed found = bySlot.get(block.slot());
    return found != null && found.block().equals(block) ? found : null;
  }

  /// The lowest slot at or after `slot` that has a block; `Long.MAX_VALUE` if no such slot exists.
  long lowestFrom(long slot) {
    return Objects.requireNonNullElse(bySlot.ceilingKey(slot), Long.MAX_VALUE);
  }

  Collection<Completed> from(long slot) {
    return bySlot.tailMap(slot, true).values();
  }

  void removeBefore(long slot) {
    bySlot.headMap(slot).clear();
  }
}
