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

/// Selects the blocks that one consumer replays. It follows the ledger's finalized chain. Unless it
/// is restricted to that, it then follows parent links through the unfinalized blocks until it
/// reaches the live ones.
final class Cursor<S> {
  /// What to do next.
  sealed interface Step {
    /// A complete block, with its id if it is finalized.
    record Deliver(StreamBlock block, Optional<Hash> finalizedId) implements Step {}

    /// Blocks are absent; `mayArrive` if they can still be received, or be skipped by the chain.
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
  private final int resets;

  /// Blockhashes of the blocks that were delivered and are not finalized yet.
  final NavigableMap<Long, Hash> delivered = new TreeMap<>();

  /// Every slot below this one has been delivered or skipped for good. Negative to start at the
  /// beginning of the chain.
  long nextSlot;

  /// The length of the current wait for a missing block or for lookup tables.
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
    resets = stored.resets();
  }

  /// Whether the position belongs to a chain that has been replaced.
  boolean isStale() {
    return resets != stored.resets();
  }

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
      // Purged, or stored before finality was recorded.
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

  /// @param chainSlot where the finalized chain begins, if that is ahead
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
      if (block != null && hasParent(block)) {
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

  private long ceiling(long slot) {
    return Math.min(
        stored.ledger().ceilingSlot(slot).orElse(Long.MAX_VALUE),
        Objects.requireNonNullElse(live.complete().ceilingKey(slot), Long.MAX_VALUE));
  }

  private boolean hasParent(StreamBlock block) {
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

  /// Whether live events continue exactly where the replay ends. Until then, new blocks are
  /// delivered when they are complete.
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
                        && (hasParent(block) || live.open().containsKey(block.parent())));
  }

  /// The highest slot that was delivered or settled.
  long lastSlot() {
    return delivered.isEmpty() ? nextSlot - 1 : delivered.lastKey();
  }

  /// Searches again from a slot whose contents changed.
  void rewind(long slot) {
    searchSlot = Math.min(searchSlot, slot);
  }

  void deliveredUnfinalized(StreamBlock block) {
    delivered.put(block.slot(), block.blockhash());
    searchSlot = block.slot() + 1;
    if (delivered.size() > MAX_UNFINALIZED) {
      settle(delivered.firstKey());
    }
    progressed();
  }

  /// Advances past `slot`: nothing more is delivered for it or for earlier slots.
  void settle(long slot) {
    nextSlot = slot + 1;
    delivered.headMap(nextSlot).clear();
    progressed();
  }

  private void progressed() {
    waitedTicks = 0;
    isWaiting = false;
    load = null;
  }
}
