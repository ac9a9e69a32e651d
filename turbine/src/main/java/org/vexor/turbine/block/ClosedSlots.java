package org.vexor.turbine.block;

import java.util.ArrayDeque;
import java.util.Optional;
import org.agrona.collections.Long2ObjectHashMap;
import org.vexor.solana.Hash;
import org.vexor.turbine.fec.ShredFate;

/// Remembers how recent slots were closed: finished or abandoned. This serves to classify shreds
/// that arrive afterwards, and to supply the parent's last entry hash to child blocks. Entries are
/// evicted in the order in which they were added, not by slot number, so a slot far in the future
/// cannot displace the current ones.
final class ClosedSlots implements ParentHashes {
  /// The normal number of entries: about 15 minutes of mainnet slots, and far more than can be open
  /// at once.
  private static final int CAPACITY = 4_096;

  /// The maximum number of entries while [#retainFrom(long)] exempts slots from eviction.
  private static final int MAX_RETAINED = 1 << 18;

  private record Closed(long slot, boolean isFinished, Optional<Hash> lastHash, Hash blockId) {}

  private final Long2ObjectHashMap<Closed> slots = new Long2ObjectHashMap<>();
  private final ArrayDeque<Closed> order = new ArrayDeque<>();
  private long retainFrom = Long.MAX_VALUE;

  /// Records that a slot was closed.
  ///
  /// @param isFinished true if the slot was finished, false if it was abandoned
  /// @param lastHash the hash of the slot's last entry
  /// @param blockId all zeros if unknown
  void close(long slot, boolean isFinished, Optional<Hash> lastHash, Hash blockId) {
    var closed = new Closed(slot, isFinished, lastHash, blockId);
    slots.put(slot, closed);
    order.addLast(closed);
    // Up to two evictions per call let the table shrink after it has grown beyond CAPACITY.
    for (int i = 0; i < 2 && order.size() > CAPACITY; i++) {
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

  /// Removes the slot's entry, so that the slot no longer counts as closed.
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

  /// Returns whether the slot was finished and its block has this ID.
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
