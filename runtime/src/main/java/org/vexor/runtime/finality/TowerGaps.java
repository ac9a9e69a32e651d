package org.vexor.runtime.finality;

import static org.vexor.turbine.entries.internal.MissingAncestors.MAX_FORK_SLOTS;

import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.vexor.turbine.entries.internal.MissingAncestors;
import org.vexor.turbine.store.ChainEntry;

/// Finds lost blocks under Tower consensus, which has no certificates, from the first complete
/// block on. A missing block is a gap once repair has timed out and the cluster still builds on it
/// [MissingAncestors#MAX_FORK_SLOTS] slots later. Not thread-safe.
final class TowerGaps {
  /// @param progressNs the value of `onlineNs` when this block or an older one last completed
  private record Block(long parentSlot, long progressNs) {}

  private final ChainLimits limits;
  private final LongSupplier head;
  private final Consumer<ChainEntry> output;

  /// The complete blocks from `nextSlot` on.
  private final NavigableMap<Long, Block> blocks = new TreeMap<>();

  /// The lowest slot that is neither rooted, skipped nor in a gap.
  private long nextSlot = Long.MAX_VALUE;

  private long lastNs;

  /// A clock that pauses while no block completes, since the node itself may be offline.
  private long onlineNs;

  /// @param head supplies the cluster's current slot
  TowerGaps(ChainLimits limits, LongSupplier head, Consumer<ChainEntry> output, long nowNs) {
    this.limits = limits;
    this.head = head;
    this.output = output;
    lastNs = nowNs;
  }

  /// Records a complete block, and reports the oldest gap among its ancestors if that is due.
  ///
  /// @param isTower false for an Alpenglow block, whose ancestors the finalized chain checks
  void complete(long slot, long parentSlot, boolean isTower, long nowNs) {
    onlineNs += Math.min(nowNs - lastNs, FinalizedChain.OFFLINE_AFTER_NS);
    lastNs = nowNs;
    long headSlot = head.getAsLong();
    // Begin at the first block, and again if the cluster turns out to be at a lower slot.
    if (isTower && slot <= headSlot && nextSlot > headSlot + 1) {
      advanceTo(slot + 1);
    }
    if (slot < nextSlot) {
      return;
    }
    blocks.put(slot, new Block(isTower ? parentSlot : previousBlock(slot), onlineNs));
    if (blocks.size() > limits.maxLagSlots()) {
      blocks.pollLastEntry();
    }
    if (isTower) {
      blocks.tailMap(slot, false).replaceAll((_, each) -> new Block(each.parentSlot(), onlineNs));
    }
    if (slot <= headSlot) {
      checkAncestors(slot);
    }
  }

  private void checkAncestors(long tipSlot) {
    long rootSlot = nextSlot - 1;
    Block oldestOrphan = null;
    for (long slot = tipSlot; blocks.containsKey(slot); ) {
      Block block = Objects.requireNonNull(blocks.get(slot));
      rootSlot = slot <= tipSlot - MAX_FORK_SLOTS ? Math.max(rootSlot, slot) : rootSlot;
      slot = Math.min(block.parentSlot(), slot - 1);
      if (slot >= nextSlot && !blocks.containsKey(slot)) {
        oldestOrphan = block;
        slot = previousBlock(slot);
      }
    }
    if (oldestOrphan == null) {
      advanceTo(rootSlot + 1);
    } else if (oldestOrphan.parentSlot() <= tipSlot - MAX_FORK_SLOTS
        && onlineNs - oldestOrphan.progressNs() >= limits.timeout().toNanos()) {
      long lastSlot = oldestOrphan.parentSlot();
      long firstSlot = MissingAncestors.firstSlot(blocks.navigableKeySet(), nextSlot, lastSlot);
      advanceTo(lastSlot + 1);
      output.accept(new ChainEntry.Gap(firstSlot, lastSlot, limits.timeoutReason()));
    }
  }

  private long previousBlock(long slot) {
    return Objects.requireNonNullElse(blocks.lowerKey(slot), -1L);
  }

  private void advanceTo(long slot) {
    nextSlot = slot;
    blocks.headMap(slot).clear();
  }
}
