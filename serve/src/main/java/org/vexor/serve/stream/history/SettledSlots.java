package org.vexor.serve.stream.history;

import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.vexor.turbine.store.ChainEntry;

/// Handles live blocks of slots that an earlier run of the node has finalized or skipped, such as
/// an equivocating leader's other block. Confined to the stream thread.
///
/// After a cluster reset such blocks are valid, so they pass until this run continues the recorded
/// chain. From then on, new ones are withheld, and those that passed are retracted if the chain
/// contradicts them.
final class SettledSlots {
  private static final int MAX_SLOTS = 1_024;

  private final LiveBlocks live;
  private final StoredBlocks stored;
  private final LedgerReads.Holder reads;

  /// The last slot of the recorded chain at start-up; negative if there was none.
  private final long lastSlot;

  /// The slots whose blocks started before this run continued the chain.
  private final NavigableSet<Long> passed = new TreeSet<>();

  /// The complete blocks in `passed` that have not been compared with the chain yet.
  private final NavigableMap<Long, StreamEvent.Completed> unchecked = new TreeMap<>();

  SettledSlots(LiveBlocks live, StoredBlocks stored) {
    this.live = live;
    this.stored = stored;
    reads = stored.consumerReads.new Holder();
    lastSlot = stored.ledger().finality().last().map(ChainEntry::lastSlot).orElse(-1L);
  }

  /// Records a live event, and returns whether consumers may receive it.
  boolean admit(StreamEvent event) {
    long slot = event.slot();
    if (slot > lastSlot || event instanceof StreamEvent.Gap) {
      return true;
    }
    if (isChainContinued() && !passed.contains(slot)) {
      return false;
    }
    switch (event) {
      case StreamEvent.Started _ -> {
        if (passed.add(slot) && passed.size() > MAX_SLOTS) {
          unchecked.remove(passed.removeFirst());
        }
      }
      case StreamEvent.Completed block when passed.contains(slot) -> unchecked.put(slot, block);
      case StreamEvent.Dead _ -> unchecked.remove(slot);
      default -> {}
    }
    return true;
  }

  private boolean isChainContinued() {
    return live.finalizedSlot() > lastSlot && stored.resets() == 0;
  }

  /// Retracts the blocks that the chain contradicts, and retries failed reads. Call it once per
  /// timer tick.
  void tick() {
    if (unchecked.isEmpty() || !isChainContinued()) {
      return;
    }
    List.copyOf(unchecked.keySet()).forEach(this::check);
    reads.refresh(false);
  }

  private void check(long slot) {
    var read = reads.entry(slot);
    if (!read.isDone() || read.isCompletedExceptionally()) {
      return;
    }
    StreamEvent.Completed block = unchecked.remove(slot);
    if (block != null
        && read.join().orElse(null) instanceof ChainEntry.Block entry
        && entry.firstSlot() <= slot
        && block.id().filter(entry.block().id()::equals).isEmpty()) {
      live.abandoned(slot);
    }
  }
}
