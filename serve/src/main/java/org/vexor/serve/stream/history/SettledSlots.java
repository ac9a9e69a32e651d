package org.vexor.serve.stream.history;

import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.vexor.solana.Hash;
import org.vexor.turbine.entries.LiveBlocks;
import org.vexor.turbine.entries.StreamEvent;
import org.vexor.turbine.store.ChainEntry;

/// Handles live blocks of slots that an earlier run of the node has finalized or skipped, such as
/// an equivocating leader's other block. Confined to the stream thread.
///
/// After a cluster reset such blocks are valid, so they pass until this run continues the recorded
/// chain. From then on, new ones are withheld, and those that passed are retracted if the chain
/// contradicts them.
final class SettledSlots {
  /// The maximum size of `suspects`.
  static final int MAX_SUSPECTS = 1_024;

  /// A complete block, and the read of the chain's entry for its slot.
  private record Suspect(Optional<Hash> id, CompletableFuture<Optional<ChainEntry>> entry) {}

  private final LiveBlocks live;
  private final StoredBlocks stored;
  private final LedgerReads.Holder reads;

  /// The last slot of the recorded chain at start-up; negative if there was none.
  private final long lastSlot;

  /// The slots of the blocks that have passed and are still arriving.
  private final Set<Long> openSlots = new HashSet<>();

  /// The complete blocks that have passed, and that the chain contradicts or may contradict.
  private final NavigableMap<Long, Suspect> suspects = new TreeMap<>();

  /// The slots that did not fit into `suspects`. Their range is reported as a gap instead.
  private LongSummaryStatistics evictedSlots = new LongSummaryStatistics();

  SettledSlots(LiveBlocks live, StoredBlocks stored) {
    this.live = live;
    this.stored = stored;
    reads = stored.consumerReads.new Holder(/* isLowPriority= */ () -> false);
    lastSlot = stored.ledger().finality().last().map(ChainEntry::lastSlot).orElse(-1L);
  }

  /// Records a live event, and returns whether consumers may receive it.
  boolean admit(StreamEvent event) {
    long slot = event.slot();
    if (slot > lastSlot || event instanceof StreamEvent.Gap || stored.resets() > 0) {
      return true;
    }
    if (isChainContinued() && !openSlots.contains(slot) && !suspects.containsKey(slot)) {
      return false;
    }
    switch (event) {
      case StreamEvent.Started _ -> openSlots.add(slot);
      case StreamEvent.Completed block -> {
        openSlots.remove(slot);
        addSuspect(slot, block.id());
      }
      case StreamEvent.Dead _ -> {
        openSlots.remove(slot);
        suspects.remove(slot);
      }
      default -> {}
    }
    return true;
  }

  private void addSuspect(long slot, Optional<Hash> id) {
    suspects.put(slot, new Suspect(id, reads.entry(slot)));
    reads.releaseAll();
    if (suspects.size() > MAX_SUSPECTS) {
      evictedSlots.accept(suspects.pollFirstEntry().getKey());
    }
  }

  private boolean isChainContinued() {
    return live.finalizedSlot() > lastSlot && stored.resets() == 0;
  }

  /// Compares the suspects with the chain, and retries failed reads. Call it once per timer tick.
  void tick() {
    if (stored.resets() > 0) {
      suspects.clear();
    }
    List.copyOf(suspects.keySet()).forEach(this::check);
    if (evictedSlots.getCount() > 0 && isChainContinued()) {
      live.unverifiedGap(
          new ChainEntry.Gap(
              evictedSlots.getMin(), evictedSlots.getMax(), ChainEntry.Reason.NOT_STORED));
      evictedSlots = new LongSummaryStatistics();
    }
  }

  private void check(long slot) {
    Suspect suspect = suspects.get(slot);
    if (suspect == null || !suspect.entry().isDone()) {
      return;
    }
    if (suspect.entry().isCompletedExceptionally()) {
      addSuspect(slot, suspect.id());
    } else if (!isContradicted(slot, suspect)) {
      suspects.remove(slot);
    } else if (isChainContinued()) {
      live.abandoned(slot);
    }
  }

  private static boolean isContradicted(long slot, Suspect suspect) {
    return suspect.entry().join().orElse(null) instanceof ChainEntry.Block entry
        && entry.firstSlot() <= slot
        && !suspect.id().equals(Optional.of(entry.block().id()));
  }
}
