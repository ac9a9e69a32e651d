package org.vexor.serve.stream.history;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.vexor.turbine.store.ChainEntry;

/// Tracks which slots one consumer has received, and enforces the rule for starting: a consumer
/// that names a slot gets data or a gap from exactly there.
///
/// A node's data can begin later than that slot, for example after a restart. The missing range is
/// known only when a block names its parent, so it is checked at the first block that starts, the
/// first that completes, and the first entry of the finalized chain. From that entry on, the chain
/// accounts for every slot.
final class Coverage {
  /// The maximum size of `unlinked`. A node that exceeds it has no finalized chain, so the check
  /// ends.
  private static final int MAX_UNLINKED = 1_024;

  /// The received ranges that do not connect to `nextSlot` yet: for the last slot of each, the slot
  /// before its first.
  private final NavigableMap<Long, Long> unlinked = new TreeMap<>();

  private final LiveBlocks live;
  private long firstUnsettledSlot;

  /// The lowest slot that no complete block or gap accounts for; negative if there is no check.
  private long nextSlot;

  private boolean hasStartedBlock;
  private boolean hasCompletedBlock;

  /// Creates the state of a consumer that has received nothing.
  ///
  /// @param firstSlot the first slot of interest; negative if it is unknown
  /// @param isNamed whether the consumer asked for everything from `firstSlot` on
  Coverage(LiveBlocks live, long firstSlot, boolean isNamed) {
    this.live = live;
    firstUnsettledSlot = firstSlot;
    nextSlot = isNamed ? firstSlot : -1;
  }

  /// The slot after the last finalized block or in-order gap that the consumer has received.
  long firstUnsettledSlot() {
    return firstUnsettledSlot;
  }

  /// Returns the gap that must be delivered before `event`, or null if there is none.
  StreamEvent.@Nullable Gap gapBefore(StreamEvent event) {
    if (nextSlot < 0 || isOfPrematureBlock(event)) {
      return null;
    }
    // Once the chain runs, a missing parent may still be repaired, and otherwise becomes its gap.
    boolean hasChain = live.finalizedSlot() >= 0;
    long lastSlot =
        switch (event) {
          case StreamEvent.Started block when !hasChain && !hasStartedBlock -> block.parent();
          case StreamEvent.Completed block when !hasChain && !hasCompletedBlock -> block.parent();
          case StreamEvent.Finalized block -> unlinked.getOrDefault(block.slot(), block.parent());
          case StreamEvent.Gap(var gap, boolean isInOrder) when isInOrder -> gap.firstSlot() - 1;
          default -> -1;
        };
    if (lastSlot < nextSlot) {
      return null;
    }
    if (!unlinked.isEmpty()) {
      lastSlot = Math.min(lastSlot, unlinked.firstEntry().getValue());
    }
    return notStored(nextSlot, lastSlot);
  }

  private boolean isOfPrematureBlock(StreamEvent event) {
    return (event instanceof StreamEvent.Started || event instanceof StreamEvent.Completed)
        && live.isPremature(event.slot());
  }

  /// Returns the gap from the named slot to `lastSlot`, or null if that range is empty.
  StreamEvent.@Nullable Gap gapUpTo(long lastSlot) {
    return nextSlot < 0 || lastSlot < nextSlot ? null : notStored(nextSlot, lastSlot);
  }

  private static StreamEvent.Gap notStored(long firstSlot, long lastSlot) {
    return new StreamEvent.Gap(
        new ChainEntry.Gap(firstSlot, lastSlot, ChainEntry.Reason.NOT_STORED), true);
  }

  /// Records that the consumer has received `event`.
  void record(StreamEvent event) {
    if (isOfPrematureBlock(event)) {
      return;
    }
    switch (event) {
      case StreamEvent.Started _ -> hasStartedBlock = true;
      case StreamEvent.Completed block -> {
        hasCompletedBlock = true;
        link(block.parent(), block.slot());
      }
      case StreamEvent.Finalized _ -> {
        settle(event.slot());
        endCheck();
      }
      case StreamEvent.Gap(var gap, boolean isInOrder) -> {
        link(gap.firstSlot() - 1, gap.lastSlot());
        if (isInOrder) {
          settle(gap.lastSlot());
        }
      }
      default -> {}
    }
  }

  private void settle(long slot) {
    firstUnsettledSlot = Math.max(firstUnsettledSlot, slot + 1);
  }

  /// Records that the slots after `previousSlot`, up to `lastSlot`, are accounted for.
  private void link(long previousSlot, long lastSlot) {
    if (nextSlot < 0) {
      return;
    }
    unlinked.put(lastSlot, previousSlot);
    for (Map.Entry<Long, Long> range = unlinked.firstEntry();
        range != null && range.getValue() < nextSlot;
        range = unlinked.firstEntry()) {
      nextSlot = Math.max(nextSlot, range.getKey() + 1);
      unlinked.pollFirstEntry();
    }
    if (unlinked.size() > MAX_UNLINKED) {
      endCheck();
    }
  }

  private void endCheck() {
    nextSlot = -1;
    unlinked.clear();
  }
}
