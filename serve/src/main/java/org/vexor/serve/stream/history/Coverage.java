package org.vexor.serve.stream.history;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.vexor.base.BoundedMaps;
import org.vexor.turbine.entries.LiveBlocks;
import org.vexor.turbine.entries.StreamEvent;
import org.vexor.turbine.store.ChainEntry;

/// Tracks which slots one consumer has received, and enforces the rule for starting: a consumer
/// that names a slot gets data or a gap from exactly there.
///
/// A node's data can begin later than that slot, for example after a restart. The missing range is
/// known only when a block names its parent, so it is checked at the first block that starts, at
/// complete blocks until one links to the named slot, and at the first entry of the finalized
/// chain. From that entry on, the chain accounts for every slot.
final class Coverage {
  /// The maximum size of `unlinked` and of `parents`.
  private static final int MAX_ENTRIES = 1_024;

  /// The received ranges that do not connect to `nextSlot` yet. A block's range includes the
  /// skipped slots after its parent.
  private final RangeSet<Long> unlinked = TreeRangeSet.create();

  /// The parent slot of each block that has started and is not complete.
  private final NavigableMap<Long, Long> parents = new TreeMap<>();

  private final LiveBlocks live;
  private long firstUnsettledSlot;

  /// Whether `firstUnsettledSlot` is only the lowest slot so far, because the consumer started
  /// before the finalized chain did.
  private boolean isStartProvisional;

  /// The lowest slot that no complete block or gap accounts for; negative if it is unknown.
  private long nextSlot;

  /// Whether missing slots from `nextSlot` on are reported by [#gapBefore].
  private boolean isChecking;

  /// For a consumer that has named a slot, the slot after the gaps before its first finalized
  /// block.
  private long chainStartSlot;

  private boolean hasStartedBlock;
  private boolean hasLinkedBlock;

  /// Creates the state of a consumer that has received nothing.
  ///
  /// @param firstSlot the first slot of interest; negative if it is unknown
  /// @param isNamed whether the consumer asked for everything from `firstSlot` on, rather than for
  ///   live events
  Coverage(LiveBlocks live, long firstSlot, boolean isNamed) {
    this.live = live;
    long nextLiveSlot = live.newestSlot() < 0 ? -1 : live.newestSlot() + 1;
    nextSlot = isNamed ? firstSlot : nextLiveSlot;
    isStartProvisional = firstSlot < 0;
    firstUnsettledSlot = isStartProvisional ? nextSlot : firstSlot;
    isChecking = isNamed && firstSlot >= 0;
  }

  /// The slot after the last finalized block or in-order gap that the consumer has received. Before
  /// that, the slot at which it started; negative if that is unknown.
  long firstUnsettledSlot() {
    return firstUnsettledSlot;
  }

  /// Whether the consumer's finalized chain has begun after this slot. The node may still complete
  /// such a block, although the consumer has had a gap in its place.
  boolean isBeforeChain(long slot) {
    return slot < chainStartSlot;
  }

  /// See [EventDispatcher#resumeSlot].
  long resumeSlot(StreamEvent.Completed block) {
    return nextSlot < 0 ? block.resumeSlot() : Math.min(nextSlot, block.resumeSlot());
  }

  /// Returns the gap that must be delivered before `event`, or null if there is none.
  StreamEvent.@Nullable Gap gapBefore(StreamEvent event) {
    if (!isChecking || isOfPrematureBlock(event)) {
      return null;
    }
    return switch (event) {
      case StreamEvent.Started block when !hasStartedBlock -> missingAncestors(block.parent());
      case StreamEvent.Completed block when !hasLinkedBlock -> missingAncestors(block.parent());
      case StreamEvent.Finalized block ->
          gapUpTo(unlinked.contains(block.slot()) ? block.slot() : block.parent());
      case StreamEvent.Gap(var gap, boolean isInOrder) when isInOrder ->
          gapUpTo(gap.firstSlot() - 1);
      default -> null;
    };
  }

  /// Returns the first gap up to a block's parent. Returns null if the missing block is arriving,
  /// or if the finalized chain runs, which either repairs that block or reports it.
  private StreamEvent.@Nullable Gap missingAncestors(long parent) {
    StreamEvent.Gap gap = gapUpTo(parent);
    return gap == null || live.finalizedSlot() >= 0 || live.find(gap.slot()).isPresent()
        ? null
        : gap;
  }

  private boolean isOfPrematureBlock(StreamEvent event) {
    return (event instanceof StreamEvent.Started || event instanceof StreamEvent.Completed)
        && live.isPremature(event.slot());
  }

  /// Returns the first range from the named slot to `lastSlot` that the consumer lacks, or null if
  /// there is none.
  StreamEvent.@Nullable Gap gapUpTo(long lastSlot) {
    if (!isChecking || lastSlot < nextSlot) {
      return null;
    }
    long endSlot =
        unlinked.isEmpty() ? lastSlot : Math.min(lastSlot, unlinked.span().lowerEndpoint() - 1);
    return new StreamEvent.Gap(
        new ChainEntry.Gap(nextSlot, endSlot, ChainEntry.Reason.NOT_STORED), true);
  }

  /// Records that the consumer has received `event`.
  void record(StreamEvent event) {
    if (isOfPrematureBlock(event)) {
      if (event instanceof StreamEvent.Completed) {
        link(event.slot(), event.slot());
      }
      return;
    }
    switch (event) {
      case StreamEvent.Started block -> {
        hasStartedBlock = true;
        lowerProvisionalStart(block.slot());
        nextSlot = nextSlot < 0 ? block.slot() : nextSlot;
        BoundedMaps.putEvictingLowest(parents, block.slot(), block.parent(), MAX_ENTRIES);
      }
      case StreamEvent.ParentUpdated update -> parents.replace(update.slot(), update.parent());
      case StreamEvent.Completed block -> {
        lowerProvisionalStart(block.slot());
        parents.remove(block.slot());
        link(block.parent() + 1, block.slot());
        hasLinkedBlock |= block.slot() < nextSlot;
      }
      case StreamEvent.Finalized _ -> {
        chainStartSlot = isChecking ? firstUnsettledSlot : chainStartSlot;
        settle(event.slot());
        isChecking = false;
      }
      case StreamEvent.Gap(var gap, boolean isInOrder) when isInOrder -> settle(gap.lastSlot());
      case StreamEvent.Gap(var gap, boolean _) ->
          link(parents.getOrDefault(gap.firstSlot(), gap.firstSlot() - 1) + 1, gap.lastSlot());
      default -> {}
    }
  }

  private void lowerProvisionalStart(long slot) {
    if (isStartProvisional && (firstUnsettledSlot < 0 || slot < firstUnsettledSlot)) {
      firstUnsettledSlot = slot;
    }
  }

  private void settle(long slot) {
    firstUnsettledSlot = isStartProvisional ? slot + 1 : Math.max(firstUnsettledSlot, slot + 1);
    isStartProvisional = false;
    parents.headMap(slot, true).clear();
    advanceTo(slot + 1);
  }

  /// Records that the slots `firstSlot` to `lastSlot`, inclusive, are accounted for.
  private void link(long firstSlot, long lastSlot) {
    if (nextSlot < 0) {
      return;
    }
    if (firstSlot <= nextSlot) {
      advanceTo(lastSlot + 1);
      return;
    }
    unlinked.add(Range.closedOpen(Math.min(firstSlot, lastSlot), lastSlot + 1));
    if (unlinked.asRanges().size() > MAX_ENTRIES) {
      // Forgetting a range can only hold `nextSlot` back.
      unlinked.remove(unlinked.asDescendingSetOfRanges().iterator().next());
    }
  }

  private void advanceTo(long slot) {
    nextSlot = Math.max(nextSlot, slot);
    if (!unlinked.isEmpty()) {
      Range<Long> range = unlinked.rangeContaining(nextSlot);
      nextSlot = range == null ? nextSlot : range.upperEndpoint();
      unlinked.remove(Range.lessThan(nextSlot));
    }
  }
}
