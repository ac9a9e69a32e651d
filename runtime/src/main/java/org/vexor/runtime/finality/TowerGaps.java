package org.vexor.runtime.finality;

import static org.vexor.turbine.entries.MissingAncestors.MAX_FORK_SLOTS;

import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.vexor.solana.Epochs;
import org.vexor.solana.Hash;
import org.vexor.turbine.entries.MissingAncestors;
import org.vexor.turbine.store.ChainEntry;

/// Finds lost blocks under Tower consensus, which has no certificates, from the first complete
/// block on. A missing block is a gap once repair has timed out and the cluster still builds on it
/// [MissingAncestors#MAX_FORK_SLOTS] slots later. A parent is also missing if the node has a
/// different block of its slot. Not thread-safe.
final class TowerGaps {
  /// The Merkle root of a block's last FEC set, and the chained Merkle root of its first. The
  /// latter is empty if the leader did not know its parent's root.
  record Roots(Optional<Hash> last, Optional<Hash> chained) {
    static final Roots NONE = new Roots(Optional.empty(), Optional.empty());
  }

  /// @param progressNs the value of `onlineNs` when this block or an older one last completed
  private record Block(long parentSlot, Roots roots, long progressNs) {}

  private final ChainLimits limits;
  private final LongSupplier head;
  private final Consumer<ChainEntry> output;

  /// The complete blocks from `nextSlot` on.
  private final NavigableMap<Long, Block> blocks = new TreeMap<>();

  /// The lowest slot that is neither rooted, skipped nor in a gap.
  private long nextSlot = Long.MAX_VALUE;

  /// Whether any block has chained to its parent's root. A test cluster may use arbitrary roots.
  private boolean leadersChainBlocks;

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
  void complete(long slot, long parentSlot, Roots roots, boolean isTower, long nowNs) {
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
    blocks.put(slot, new Block(isTower ? parentSlot : previousBlock(slot), roots, onlineNs));
    if (blocks.size() > limits.maxLagSlots()) {
      blocks.pollLastEntry();
    }
    if (isTower) {
      blocks
          .tailMap(slot, false)
          .replaceAll((_, each) -> new Block(each.parentSlot(), each.roots(), onlineNs));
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
      if (slot >= nextSlot && !isParent(blocks.get(slot), block)) {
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
      if (blocks.containsKey(lastSlot)) {
        // The leader's earlier blocks in the same leader window may be duplicates too.
        firstSlot =
            Math.clamp(lastSlot - lastSlot % Epochs.LEADER_WINDOW_SLOTS, nextSlot, firstSlot);
      }
      advanceTo(lastSlot + 1);
      output.accept(new ChainEntry.Gap(firstSlot, lastSlot, limits.timeoutReason()));
    }
  }

  private boolean isParent(@Nullable Block candidate, Block child) {
    if (candidate == null
        || candidate.roots().last().isEmpty()
        || child.roots().chained().isEmpty()) {
      return candidate != null;
    }
    boolean matches = candidate.roots().last().equals(child.roots().chained());
    leadersChainBlocks |= matches;
    return matches || !leadersChainBlocks;
  }

  private long previousBlock(long slot) {
    return Objects.requireNonNullElse(blocks.lowerKey(slot), -1L);
  }

  private void advanceTo(long slot) {
    nextSlot = slot;
    blocks.headMap(slot).clear();
  }
}
