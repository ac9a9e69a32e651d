package org.vexor.serve.stream.history;

import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.turbine.store.ChainEntry;

/// Selects the next block for one consumer that replays stored blocks. The cursor first follows the
/// ledger's finalized chain. Unless the consumer takes only finalized blocks, it then follows
/// parent links through the unfinalized blocks until it can switch to live events. A slot is
/// settled once nothing more will be delivered for it.
final class Cursor<S> {
  /// The next action for the consumer: deliver a block, handle missing blocks, wait, or switch to
  /// live events.
  sealed interface Step {
    /// A complete block, with its id if it is finalized.
    record Deliver(StreamBlock block, Optional<Hash> finalizedId) implements Step {}

    /// The blocks in `gap` are not available.
    ///
    /// @param mayArrive whether waiting may help, because the blocks can still be received or turn
    ///   out to be skipped
    record Missing(ChainEntry.Gap gap, boolean mayArrive) implements Step {}

    record Wait() implements Step {}

    record Live() implements Step {}
  }

  private static final Step WAIT = new Step.Wait();
  private static final int MAX_UNFINALIZED = 16_384;

  final Position<S> position;
  final boolean isFinalizedOnly;
  private final LiveBlocks live;
  private final StoredBlocks stored;
  private final int resetsAtStart;

  /// Blockhashes of the blocks that were delivered and are not finalized yet.
  final NavigableMap<Long, Hash> delivered = new TreeMap<>();

  /// The lowest slot that is not settled. Negative to start at the beginning of the chain.
  long nextSlot;

  /// The number of ticks for which the cursor has been waiting for a missing block or for lookup
  /// tables.
  int waitedTicks;

  boolean isWaiting;

  /// Lookup tables were requested for the blocks up to this slot.
  long prefetchedSlot;

  CompletableFuture<Void> prefetch = CompletableFuture.completedFuture(null);

  /// Where the search for the next unfinalized block begins.
  private long searchSlot;

  private StoredBlocks.@Nullable Load load;

  Cursor(
      Position<S> position,
      long firstSlot,
      boolean isFinalizedOnly,
      LiveBlocks live,
      StoredBlocks stored) {
    this.position = position;
    this.isFinalizedOnly = isFinalizedOnly;
    this.live = live;
    this.stored = stored;
    nextSlot = firstSlot;
    resetsAtStart = stored.resets();
  }

  /// Whether the finalized chain has restarted at a lower slot since this cursor was created, which
  /// invalidates its position.
  boolean isStale() {
    return resetsAtStart != stored.resets();
  }

  /// Determines the next step.
  ///
  /// @throws CompletionException if the ledger cannot be read
  Step next() {
    if (load != null && !load.result().isDone()) {
      return WAIT;
    }
    ChainEntry entry = stored.ledger().finality().from(nextSlot).orElse(null);
    if (entry == null) {
      return isFinalizedOnly ? WAIT : nextUnfinalized(Long.MAX_VALUE);
    }
    if (nextSlot >= 0 && nextSlot < entry.firstSlot()) {
      // The recorded chain starts after `nextSlot`: the earlier slots were purged, or were stored
      // before finality was recorded.
      if (isFinalizedOnly) {
        return notStored(nextSlot, entry.firstSlot() - 1, false);
      }
      if (!delivered.containsKey(entry.firstSlot() - 1)) {
        return nextUnfinalized(entry.firstSlot());
      }
      settle(entry.firstSlot() - 1);
    }
    return switch (entry) {
      case ChainEntry.Gap gap -> new Step.Missing(gap, false);
      case ChainEntry.Block(BlockRef block, long _) -> nextFinalized(block);
    };
  }

  private Step nextFinalized(BlockRef ref) {
    StreamBlock block = live.complete().get(ref.slot());
    if (block == null || !block.hasId(ref.id())) {
      var result = load(ref.slot());
      if (!result.isDone()) {
        return WAIT;
      }
      block = result.join().orElse(null);
    }
    return block == null
        ? notStored(ref.slot(), ref.slot(), stored.ledger().isBeingRepaired(ref.slot()))
        : deliver(block, Optional.of(ref.id()));
  }

  private static Step deliver(StreamBlock block, Optional<Hash> finalizedId) {
    return block.isUnreadable()
        ? new Step.Missing(
            new ChainEntry.Gap(block.slot(), block.slot(), ChainEntry.Reason.UNREADABLE),
            finalizedId.isEmpty())
        : new Step.Deliver(block, finalizedId);
  }

  /// Determines the next step among the blocks that are not on the recorded finalized chain.
  ///
  /// @param chainSlot the slot at which the recorded chain begins, if that is ahead of the cursor;
  ///   otherwise `Long.MAX_VALUE`
  private Step nextUnfinalized(long chainSlot) {
    boolean isAtTip = chainSlot == Long.MAX_VALUE;
    for (long slot = ceiling(Math.max(nextSlot, searchSlot));
        slot < chainSlot;
        slot = ceiling(slot + 1)) {
      if (delivered.containsKey(slot) || live.open().containsKey(slot)) {
        continue;
      }
      StreamBlock block = live.complete().get(slot);
      if (block == null) {
        var result = load(slot);
        if (!result.isDone()) {
          return WAIT;
        }
        block = result.join().orElse(null);
      }
      if (block != null && isParentDelivered(block)) {
        return deliver(block, Optional.empty());
      }
      if (block != null) {
        rewind(block.parent());
        return missingUpTo(block.parent(), isAtTip);
      }
    }
    if (!isAtTip) {
      return missingUpTo(chainSlot - 1, false);
    }
    return canSwitchToLive() ? new Step.Live() : WAIT;
  }

  private CompletableFuture<Optional<StreamBlock>> load(long slot) {
    StoredBlocks.Load next = stored.load(slot, load);
    if (next.result().state() != java.util.concurrent.Future.State.SUCCESS
        || next.result().join().isPresent()) {
      load = next;
    }
    return next.result();
  }

  /// The lowest slot at or above `slot` with a block in the ledger or a complete one in memory.
  private long ceiling(long slot) {
    return Math.min(
        stored.ledger().ceilingSlot(slot).orElse(Long.MAX_VALUE),
        Objects.requireNonNullElse(live.complete().ceilingKey(slot), Long.MAX_VALUE));
  }

  /// Whether the block can be delivered now, because its parent is settled or was delivered.
  private boolean isParentDelivered(StreamBlock block) {
    return block.parent() < nextSlot || block.slot() == 0 || delivered.containsKey(block.parent());
  }

  private Step missingUpTo(long lastSlot, boolean mayArrive) {
    Long before = delivered.lowerKey(lastSlot);
    return notStored(before == null ? nextSlot : before + 1, lastSlot, mayArrive);
  }

  private static Step notStored(long first, long last, boolean mayArrive) {
    return new Step.Missing(
        new ChainEntry.Gap(first, last, ChainEntry.Reason.NOT_STORED), mayArrive);
  }

  /// Whether the live events continue exactly where the replay ends. Until they do, each new block
  /// is replayed once it is complete.
  private boolean canSwitchToLive() {
    boolean mayBeRepairedAgain =
        nextSlot <= stored.lastSlotAtStart()
            && (stored.ledger().finality().last().isPresent()
                || stored.ledger().isBeingRepaired(stored.lastSlotAtStart()));
    return live.complete().containsKey(lastSlot())
        && nextSlot > live.finalizedSlot()
        && !mayBeRepairedAgain
        && live.open().tailMap(nextSlot).values().stream()
            .allMatch(
                block ->
                    !delivered.containsKey(block.slot())
                        && (isParentDelivered(block) || live.open().containsKey(block.parent())));
  }

  /// The highest slot that was delivered or settled.
  long lastSlot() {
    return delivered.isEmpty() ? nextSlot - 1 : delivered.lastKey();
  }

  /// Resumes the search for unfinalized blocks at `slot`, because the contents of that slot have
  /// changed.
  void rewind(long slot) {
    searchSlot = Math.min(searchSlot, slot);
  }

  void deliveredUnfinalized(StreamBlock block) {
    delivered.put(block.slot(), block.blockhash());
    searchSlot = block.slot() + 1;
    if (delivered.size() > MAX_UNFINALIZED) {
      settle(delivered.firstKey());
    }
    clearWait();
  }

  /// Advances past `slot`: nothing more is delivered for it or for earlier slots.
  void settle(long slot) {
    nextSlot = slot + 1;
    delivered.headMap(nextSlot).clear();
    clearWait();
  }

  private void clearWait() {
    waitedTicks = 0;
    isWaiting = false;
    load = null;
  }
}
