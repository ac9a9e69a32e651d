package org.vexor.tpu.landing;

import java.util.Map;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeSet;
import org.vexor.base.BoundedMaps;
import org.vexor.solana.Hash;

/// Records the slots of recent blockhashes, and the recent slots that the finalized chain has
/// skipped. Thread-safe.
final class RecentBlocks {
  /// The maximum number of blockhashes kept, and the number of recent slots for which skips are
  /// kept.
  private static final int CAPACITY = 1_024;

  private final Map<Hash, Long> slotByBlockhash = BoundedMaps.fifo(CAPACITY);
  private final NavigableSet<Long> skippedSlots = new TreeSet<>();

  synchronized void addBlockhash(Hash blockhash, long slot) {
    slotByBlockhash.merge(blockhash, slot, Math::min);
  }

  /// Records the slots between a finalized block and its parent as skipped.
  synchronized void onFinalized(long slot, long parentSlot) {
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

  /// Returns a slot up to which the blockhash is certainly valid, or empty if the blockhash is
  /// unknown. Each skipped slot extends the validity by one slot, because a blockhash's age is
  /// counted in blocks.
  synchronized OptionalLong lastValidSlot(Hash blockhash) {
    Long slot = slotByBlockhash.get(blockhash);
    return slot == null
        ? OptionalLong.empty()
        : OptionalLong.of(slot + Lifetime.MAX_PROCESSING_AGE + skippedSlots.tailSet(slot).size());
  }
}
