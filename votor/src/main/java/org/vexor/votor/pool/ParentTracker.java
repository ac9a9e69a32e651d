package org.vexor.votor.pool;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.vexor.solana.certificate.BlockRef;

/// Tracks the valid parents of each slot. A block is a valid parent for a later slot if it has a
/// certificate and every slot in between has a skip certificate. When the first slot of a leader
/// window gains a parent, a [PoolEvent.ParentReady] is appended to the caller's `events`.
final class ParentTracker {
  private static final int LEADER_WINDOW_SLOTS = 4;

  private final TreeMap<Long, SlotState> slots = new TreeMap<>();

  /// The slot after the initial root. It is treated like the first slot of a leader window.
  private final long firstSlot;

  private static final class SlotState {
    private final Set<BlockRef> parents = new LinkedHashSet<>();
    private boolean skipped;
  }

  /// Creates a tracker in which `root` is a valid parent of the slot that follows it.
  ParentTracker(BlockRef root, List<PoolEvent> events) {
    firstSlot = root.slot() + 1;
    onCertified(root, events);
  }

  private SlotState state(long slot) {
    return slots.computeIfAbsent(slot, _ -> new SlotState());
  }

  /// Records a certified block as a valid parent of the next slot.
  void onCertified(BlockRef block, List<PoolEvent> events) {
    addParent(block, block.slot() + 1, events);
  }

  /// Records a skip certificate for `slot`. The slot's valid parents become valid parents of the
  /// next slot as well.
  void skipped(long slot, List<PoolEvent> events) {
    SlotState state = state(slot);
    if (!state.skipped) {
      state.skipped = true;
      List.copyOf(state.parents).forEach(parent -> addParent(parent, slot + 1, events));
    }
  }

  /// Adds `parent` to the slot `fromSlot`, and to each later slot up to the first that is not
  /// skipped.
  private void addParent(BlockRef parent, long fromSlot, List<PoolEvent> events) {
    for (long slot = fromSlot; state(slot).parents.add(parent); slot++) {
      if (slot % LEADER_WINDOW_SLOTS == 0 || slot == firstSlot) {
        events.add(new PoolEvent.ParentReady(slot, parent));
      }
      if (!state(slot).skipped) {
        return;
      }
    }
  }

  /// Returns whether `parent` is a valid parent for a block in `slot`.
  boolean isReady(long slot, BlockRef parent) {
    SlotState state = slots.get(slot);
    return state != null && state.parents.contains(parent);
  }

  void forgetBefore(long slot) {
    slots.headMap(slot).clear();
  }
}
