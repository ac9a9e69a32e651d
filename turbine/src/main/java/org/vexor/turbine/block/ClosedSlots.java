package org.vexor.turbine.block;

import java.util.ArrayDeque;
import java.util.Optional;
import org.agrona.collections.Long2ObjectHashMap;
import org.vexor.solana.Hash;
import org.vexor.turbine.fec.ShredFate;

/// The outcome of recently closed slots, for late shreds and for blocks that build on them. Slots
/// are evicted in the order in which they closed, so a distant slot does not affect any other.
final class ClosedSlots implements ParentHashes {
  /// About 15 minutes of mainnet, and far more than the number of open slots.
  private static final int CAPACITY = 4_096;

  /// The maximum number of entries while a backfill exempts slots from eviction.
  private static final int MAX_RETAINED = 1 << 18;

  private record Closed(long slot, boolean isFinished, Optional<Hash> lastHash, Hash blockId) {}

  private final Long2ObjectHashMap<Closed> slots = new Long2ObjectHashMap<>();
  private final ArrayDeque<Closed> order = new ArrayDeque<>();
  private long retainFrom = Long.MAX_VALUE;

  /// @param lastHash the hash of the slot's last entry
  /// @param blockId all zeros if unknown
  void close(long slot, boolean isFinished, Optional<Hash> lastHash, Hash blockId) {
    var closed = new Closed(slot, isFinished, lastHash, blockId);
    slots.put(slot, closed);
    order.addLast(closed);
    for (int i = 0;
        i < 2 && order.size() > CAPACITY;
        i++) { // up to two evictions per call, so that the table shrinks after a backfill
      Closed oldest = order.removeFirst();
      if (oldest.slot() >= retainFrom && order.size() < MAX_RETAINED) {
        order.addLast(oldest);
      } else if (oldest.equals(slots.get(oldest.slot()))) {
        slots.remove(oldest.slot());
      }
    }
  }

  /// Exempts this slot and later ones from eviction.
  void retainFrom(long slot) {
    retainFrom = slot;
  }

  /// Accepts shreds of the slot again.
  void forget(long slot) {
    slots.remove(slot);
  }

  /// Returns the fate of a shred for a closed slot, or [ShredFate#KEPT] if the slot is not closed.
  ShredFate fateOf(long slot) {
    Closed closed = slots.get(slot);
    if (closed == null) {
      return ShredFate.KEPT;
    }
    return closed.isFinished() ? ShredFate.SLOT_FINISHED : ShredFate.SLOT_ABANDONED;
  }

  /// Returns whether the slot finished as this block.
  boolean isFinished(long slot, Hash blockId) {
    Closed closed = slots.get(slot);
    return closed != null && closed.isFinished() && closed.blockId().equals(blockId);
  }

  /// Returns the hash of the last entry of a finished slot.
  Optional<Hash> lastHash(long slot) {
    Closed closed = slots.get(slot);
    return closed != null && closed.isFinished() ? closed.lastHash() : Optional.empty();
  }

  @Override
  public Optional<Hash> lastHash(long slot, Hash blockId) {
    return isFinished(slot, blockId) ? lastHash(slot) : Optional.empty();
  }
}
