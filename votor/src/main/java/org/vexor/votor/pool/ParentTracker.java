package org.vexor.votor.pool;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.vexor.solana.certificate.BlockRef;

/// Tracks the valid parents of each slot: certified blocks that are followed only by skipped slots.
final class ParentTracker {
  private static final int WINDOW_SLOTS = 4;

  private final TreeMap<Long, Place> places = new TreeMap<>();
  private final long firstSlot;

  private static final class Place {
    private final Set<BlockRef> parents = new LinkedHashSet<>();
    private boolean skipped;
  }

  /// @param root the initial parent
  ParentTracker(BlockRef root, List<PoolEvent> events) {
    firstSlot = root.slot() + 1;
    certified(root, events);
  }

  private Place place(long slot) {
    return places.computeIfAbsent(slot, _ -> new Place());
  }

  /// Records a certified block as a valid parent of the next slot.
  void certified(BlockRef block, List<PoolEvent> events) {
    offer(block, block.slot() + 1, events);
  }

  /// Records a skip certificate, which passes the slot's parents on to the next slot.
  void skipped(long slot, List<PoolEvent> events) {
    Place place = place(slot);
    if (!place.skipped) {
      place.skipped = true;
      List.copyOf(place.parents).forEach(parent -> offer(parent, slot + 1, events));
    }
  }

  private void offer(BlockRef parent, long from, List<PoolEvent> events) {
    for (long slot = from; place(slot).parents.add(parent); slot++) {
      if (slot % WINDOW_SLOTS == 0 || slot == firstSlot) {
        events.add(new PoolEvent.ParentReady(slot, parent));
      }
      if (!place(slot).skipped) {
        return;
      }
    }
  }

  /// Whether `slot` can be built on `parent`.
  boolean isReady(long slot, BlockRef parent) {
    Place place = places.get(slot);
    return place != null && place.parents.contains(parent);
  }

  void forgetBefore(long slot) {
    places.headMap(slot).clear();
  }
}
