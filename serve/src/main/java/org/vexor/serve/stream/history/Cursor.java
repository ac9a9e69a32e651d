package org.vexor.serve.stream.history;

import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.turbine.entries.LiveBlocks;
import org.vexor.turbine.entries.MissingAncestors;
import org.vexor.turbine.entries.StreamBlock;
import org.vexor.turbine.store.ChainEntry;

/// Selects the next block for one consumer that replays stored blocks. The cursor first follows the
/// ledger's finalized chain. Unless the consumer takes only finalized blocks, it then delivers the
/// unfinalized blocks, each after its parent, until it can switch to live events. A slot is called
/// settled once nothing more will be delivered for it.
final class Cursor<S> {
  /// The next action for the consumer: deliver a block, handle missing blocks, wait, or switch to
  /// live events.
  sealed interface Step {
    /// Deliver a complete block.
    ///
    /// @param finalizedId the block's ID if it is finalized; otherwise empty
    record Deliver(StreamBlock block, Optional<Hash> finalizedId) implements Step {}

    /// The blocks in `gap` are not available.
    ///
    /// @param mayArrive whether waiting may help, because the blocks may still be received or the
    ///   slots may turn out to be skipped
    record Missing(ChainEntry.Gap gap, boolean mayArrive) implements Step {}

    /// Nothing can be delivered yet.
    record Wait() implements Step {}

    /// The replay has caught up; switch to live events.
    record Live() implements Step {}
  }

  private static final Step WAIT = new Step.Wait();

  /// The maximum number of delivered, unfinalized blocks that are tracked. Beyond it, the oldest is
  /// settled.
  private static final int MAX_UNFINALIZED = 16_384;

  final Position<S> position;
  private final EventHistory history;
  private final LiveBlocks live;
  private final StoredBlocks stored;
  private final LedgerReads.Holder reads;
  private final int resetsAtStart;

  /// The blockhash, by slot, of each block that was delivered and is not finalized yet.
  final NavigableMap<Long, Hash> delivered = new TreeMap<>();

  boolean isFinalizedOnly;

  /// The lowest slot that is not settled. Negative to start at the beginning of the chain.
  long nextSlot;

  /// The number of timer ticks ([EventDispatcher#TICK_MS] milliseconds each) for which the cursor
  /// has been waiting for a missing block or for address lookup tables.
  int waitedTicks;

  /// Whether `waitedTicks` is counting.
  boolean isWaiting;

  /// The highest slot for whose block address lookup tables have been prefetched.
  long prefetchedSlot;

  /// The latest prefetch of address lookup tables, which may still be running.
  CompletableFuture<Void> prefetch = CompletableFuture.completedFuture(null);

  /// The slot at which the search for the next unfinalized block begins.
  private long searchSlot;

  /// Whether `nextSlot` has been compared with the ledger's oldest slot.
  private boolean isStartChecked;

  /// Whether a block or gap has been delivered. Until then, live events might not link to the slot
  /// that the consumer named.
  private boolean hasAdvanced;

  Cursor(
      Position<S> position,
      long firstSlot,
      boolean isFinalizedOnly,
      EventHistory history,
      StoredBlocks stored) {
    this.position = position;
    this.isFinalizedOnly = isFinalizedOnly;
    this.history = history;
    live = history.live();
    this.stored = stored;
    reads = Objects.requireNonNull(position.reads);
    nextSlot = firstSlot;
    resetsAtStart = stored.resets();
  }

  /// Whether the finalized chain has restarted at a lower slot since this cursor was created, which
  /// invalidates its position.
  boolean isStale() {
    return resetsAtStart != stored.resets();
  }

  /// Continues with unfinalized blocks once the finalized chain is exhausted.
  void includeUnfinalized() {
    isFinalizedOnly = false;
  }

  /// Determines the next step, without blocking: it is `Wait` during a read of the ledger.
  ///
  /// @throws CompletionException if the ledger cannot be read
  Step next() {
    ChainEntry entry = stored.ledger().finality().last().orElse(null);
    if (entry == null) {
      return nextWithoutChain();
    }
    if (entry.lastSlot() < nextSlot) {
      return isFinalizedOnly ? WAIT : nextUnfinalized(Long.MAX_VALUE);
    }
    // A consumer that keeps up needs only the newest entry, which takes no read.
    if (entry.firstSlot() != nextSlot) {
      var read = reads.entry(nextSlot);
      entry = read.isDone() ? read.join().orElse(null) : null;
      if (entry == null) {
        return WAIT;
      }
    }
    if (nextSlot >= 0 && nextSlot < entry.firstSlot()) {
      // The recorded chain starts after `nextSlot`: the earlier slots were purged, or were stored
      // before finality was recorded. Shreds can outlive their purged entries, but nothing tells
      // any longer which of those blocks were finalized.
      if (isFinalizedOnly || nextSlot <= stored.ledger().finality().purgedSlot()) {
        return notStored(nextSlot, entry.firstSlot() - 1, false);
      }
      if (!delivered.containsKey(entry.firstSlot() - 1)) {
        return nextUnfinalized(entry.firstSlot());
      }
      settle(entry.firstSlot() - 1);
    }
    return switch (entry) {
      case ChainEntry.Gap gap -> new Step.Missing(gap, false);
      case ChainEntry.Block block -> nextFinalized(block);
    };
  }

  /// Determines the next step while the ledger has no finalized chain.
  private Step nextWithoutChain() {
    if (nextSlot < 0) {
      if (isFinalizedOnly || live.complete().isEmpty()) {
        return WAIT;
      }
      nextSlot = live.complete().firstKey(); // where the chain is likely to begin
    } else if (!isStartChecked) {
      var oldest = reads.nextStoredSlot(0);
      if (!oldest.isDone()) {
        return WAIT;
      }
      isStartChecked = true;
      long oldestSlot = oldest.join().orElse(0);
      if (nextSlot < oldestSlot) {
        return notStored(nextSlot, oldestSlot - 1, false);
      }
    }
    return isFinalizedOnly ? WAIT : nextUnfinalized(Long.MAX_VALUE);
  }

  /// Returns the step for a finalized block. A gap in its place includes the skipped slots before
  /// it, so that it continues the chain.
  private Step nextFinalized(ChainEntry.Block entry) {
    BlockRef ref = entry.block();
    long firstSlot = Math.max(nextSlot, entry.firstSlot());
    StreamBlock block = live.complete().get(ref.slot());
    if (block != null && block.hasId(ref.id())) {
      reads.hold(block);
    } else {
      var read = reads.block(ref.slot(), Optional.of(ref.id()));
      if (!read.isDone() || read.join().isRepairing()) {
        return WAIT;
      }
      block = read.join().block();
    }
    if (block == null) {
      var gapEnd = reads.gapEnd(ref);
      return gapEnd.isDone() && gapEnd.join().isPresent()
          ? notStored(firstSlot, gapEnd.join().getAsLong(), false)
          : WAIT;
    }
    return deliverOrMissing(block, firstSlot, Optional.of(ref.id()));
  }

  /// Returns the step that delivers the block, or that reports the slots from `firstSlot` as
  /// missing if it cannot be parsed.
  private static Step deliverOrMissing(
      StreamBlock block, long firstSlot, Optional<Hash> finalizedId) {
    return block.isUnreadable()
        ? new Step.Missing(
            new ChainEntry.Gap(firstSlot, block.slot(), ChainEntry.Reason.UNREADABLE),
            finalizedId.isEmpty())
        : new Step.Deliver(block, finalizedId);
  }

  /// Determines the next step among the blocks that are not on the recorded finalized chain.
  ///
  /// @param chainStartSlot the slot at which the recorded chain begins, if that is ahead of the
  ///   cursor; otherwise `Long.MAX_VALUE`
  private Step nextUnfinalized(long chainStartSlot) {
    boolean isPastRecordedChain = chainStartSlot == Long.MAX_VALUE;
    for (long slot = Math.max(nextSlot, searchSlot); slot < chainStartSlot; slot++) {
      if (delivered.containsKey(slot) || live.isSkipped(slot) || live.isOpen(slot)) {
        continue;
      }
      StreamBlock block = live.complete().get(slot);
      if (block != null) {
        reads.hold(block);
      } else {
        var storedSlot = reads.nextStoredSlot(slot);
        if (!storedSlot.isDone()) {
          return WAIT;
        }
        long candidateSlot =
            Math.min(
                storedSlot.join().orElse(Long.MAX_VALUE),
                Objects.requireNonNullElse(live.complete().ceilingKey(slot), Long.MAX_VALUE));
        if (candidateSlot > slot) {
          slot = candidateSlot - 1;
          continue;
        }
        var read = reads.block(slot, Optional.empty());
        if (!read.isDone()) {
          return WAIT;
        }
        block = read.join().block();
      }
      if (block != null && isDeliverable(block)) {
        return deliverOrMissing(block, slot, Optional.empty());
      }
      if (block != null) {
        rewind(block.parent());
        return missingUpTo(block.parent(), isPastRecordedChain);
      }
    }
    if (!isPastRecordedChain) {
      return missingUpTo(chainStartSlot - 1, false);
    }
    return canSwitchToLive() ? new Step.Live() : WAIT;
  }

  /// Whether the block can be delivered now, because its parent is settled or was delivered.
  private boolean isDeliverable(StreamBlock block) {
    return block.parent() < nextSlot || block.slot() == 0 || delivered.containsKey(block.parent());
  }

  /// Returns the step that reports the missing block of `lastSlot`, whose ancestors are unknown.
  /// The gap is a single range, so that a consumer that ends at it has been told everything and
  /// resumes after `lastSlot`.
  private Step missingUpTo(long lastSlot, boolean mayArrive) {
    long firstSlot = MissingAncestors.firstSlot(delivered.navigableKeySet(), nextSlot, lastSlot);
    return notStored(firstSlot, lastSlot, mayArrive);
  }

  private static Step notStored(long first, long last, boolean mayArrive) {
    return new Step.Missing(
        new ChainEntry.Gap(first, last, ChainEntry.Reason.NOT_STORED), mayArrive);
  }

  /// Whether the live events continue exactly where the replay ends. Until they do, the replay goes
  /// on and delivers each new block once that block is complete.
  private boolean canSwitchToLive() {
    boolean mayBeRepairedAgain =
        nextSlot <= stored.lastSlotAtStart()
            && (history.hasFinality() || stored.ledger().isBeingRepaired(stored.lastSlotAtStart()));
    return hasAdvanced
        && live.complete().containsKey(lastSlot())
        && nextSlot > live.finalizedSlot()
        && (history.hasFinality() ? nextSlot - 1 : lastSlot()) >= live.lastGapSlot()
        && !mayBeRepairedAgain
        && live.openFrom(nextSlot).stream()
            .allMatch(
                block ->
                    !delivered.containsKey(block.slot())
                        && (isDeliverable(block) || live.isOpen(block.parent())));
  }

  /// The highest slot that was delivered or settled.
  long lastSlot() {
    return delivered.isEmpty() ? nextSlot - 1 : delivered.lastKey();
  }

  /// Moves the search for unfinalized blocks back to `slot` if it has passed that slot, so that the
  /// slot is examined again.
  void rewind(long slot) {
    searchSlot = Math.min(searchSlot, slot);
  }

  /// Records that an unfinalized block was delivered, and continues the search after it.
  void markUnfinalizedDelivered(StreamBlock block) {
    delivered.put(block.slot(), block.blockhash());
    searchSlot = block.slot() + 1;
    hasAdvanced = true;
    if (delivered.size() > MAX_UNFINALIZED) {
      settle(delivered.firstKey());
    }
    clearWait();
  }

  /// Advances past `slot`: nothing more is delivered for it or for earlier slots.
  void settle(long slot) {
    nextSlot = slot + 1;
    hasAdvanced = true;
    delivered.headMap(nextSlot).clear();
    clearWait();
  }

  private void clearWait() {
    waitedTicks = 0;
    isWaiting = false;
    reads.releaseAllButBlock();
  }
}
