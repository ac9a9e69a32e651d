package org.vexor.turbine.block;

import java.util.ArrayDeque;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/// The most recently finished slots, without their shreds. A slot finishes while up to half of its
/// shreds are still in transit, and these records distinguish new shreds from duplicates. Not
/// thread-safe.
final class FinishedSlots {
  /// Over three seconds of mainnet.
  private static final int CAPACITY = 16;

  private final Long2ObjectHashMap<SlotAssembler> slots = new Long2ObjectHashMap<>();
  private final ArrayDeque<SlotAssembler> order = new ArrayDeque<>(CAPACITY);

  /// Takes ownership of a slot, and releases the oldest one if necessary.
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
