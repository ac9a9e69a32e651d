package org.vexor.turbine.block;

import java.util.ArrayDeque;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/// Keeps the most recently finished slots, with the record of which shreds each one received but
/// without the shreds themselves. A slot finishes while up to half of its shreds are still in
/// transit, and the record shows whether such a shred is new or a duplicate. Not thread-safe.
final class FinishedSlots {
  /// The number of slots kept, which covers more than three seconds of mainnet.
  private static final int CAPACITY = 16;

  private final Long2ObjectHashMap<SlotAssembler> slots = new Long2ObjectHashMap<>();
  private final ArrayDeque<SlotAssembler> order = new ArrayDeque<>(CAPACITY);

  /// Takes ownership of a finished slot and frees its shreds. Evicts the oldest slot if the
  /// capacity is reached.
  void add(SlotAssembler slot) {
    remove(slot.slot());
    if (order.size() == CAPACITY) {
      remove(order.getFirst().slot());
    }
    slot.releaseShreds();
    slots.put(slot.slot(), slot);
    order.addLast(slot);
  }

  @Nullable SlotAssembler get(long slot) {
    return slots.get(slot);
  }

  void remove(long slot) {
    SlotAssembler removed = slots.remove(slot);
    if (removed != null) {
      order.remove(removed);
      removed.release();
    }
  }
}
