package org.vexor.turbine.entries;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.store.ChainEntry;

/// Applies shreds and the finalized chain to [LiveBlocks], within limits on slots and memory. It
/// completes blocks from the ledger if shreds were dropped. Not thread-safe.
final class BatchAssembler {
  /// The maximum number of open slots: twice as many as the block assembler of a live node allows.
  private static final int MAX_OPEN = 256;

  /// A block that is read from the ledger may exceed the memory limit by this factor, so that a
  /// single large batch is still delivered.
  private static final int STORED_BATCH_FACTOR = 2;

  /// Closed slots are remembered this far behind the finalized slot.
  private static final int RETAINED_SLOTS = 1_024;

  /// A block that is being read from the ledger, and what to do with its shreds.
  private record Refill(CompletableFuture<List<byte[]>> shreds, Consumer<List<byte[]>> action) {}

  private final LiveBlocks blocks;
  private final Optional<EntryStream.Store> store;
  private final Runnable onRefilled;
  private final long maxHeldBytes;
  private final SlotBatches.Buffers buffers = new SlotBatches.Buffers();
  private final AtomicLong evictions = new AtomicLong();
  private @Nullable Refill refill;

  /// The slot at which the next entry of the finalized chain should start, or -1 before the first.
  private long nextFinalizedSlot = -1;

  /// @param onRefilled called, on an arbitrary thread, when a read from `store` completes, so that
  ///   [#isWaiting] should be called again
  /// @param maxHeldBytes the memory limit for the shreds of incomplete batches, over all slots
  BatchAssembler(
      LiveBlocks blocks,
      Optional<EntryStream.Store> store,
      Runnable onRefilled,
      long maxHeldBytes) {
    this.blocks = blocks;
    this.store = store;
    this.onRefilled = onRefilled;
    this.maxHeldBytes = maxHeldBytes;
  }

  void add(ShredView shred, long receivedNs) {
    add(shred, receivedNs, false);
  }

  private void add(ShredView shred, long receivedNs, boolean isStored) {
    SlotBatches slot = open(shred.slot(), shred.parentSlot());
    if (slot == null) {
      return;
    }
    slot.receivedNs = receivedNs;
    if (slot.add(shred, buffers)) {
      closeIfComplete(slot);
    } else {
      blocks.lost(shred.slot(), ChainEntry.Reason.UNREADABLE);
    }
    while (blocks.openSlots().size() > MAX_OPEN) {
      blocks.lost(oldestFirst().getFirst().block.slot(), ChainEntry.Reason.OVERLOADED);
    }
    if (heldBytes() > maxHeldBytes) {
      freeMemory(isStored ? shred.slot() : -1);
    }
  }

  /// Returns a slot, and opens it if it is new. Returns null if it is closed.
  private @Nullable SlotBatches open(long slot, long parentSlot) {
    SlotBatches open = blocks.openSlot(slot);
    if (open != null || blocks.closed.contains(slot)) {
      return open;
    }
    blocks.started(slot, parentSlot);
    return blocks.openSlot(slot);
  }

  private void closeIfComplete(SlotBatches slot) {
    if (slot.hasAllBatches() && slot.block.isUnreadable()) {
      blocks.lost(slot.block.slot(), ChainEntry.Reason.UNREADABLE);
    } else if (slot.hasAllBatches()) {
      blocks.finished(slot.block.slot(), slot.blockId());
    }
  }

  /// Emits the entries of incomplete batches that have become readable since the last call.
  void emitPieces() {
    for (SlotBatches slot : blocks.openSlots()) {
      slot.emitPieces(buffers);
    }
  }

  private List<SlotBatches> oldestFirst() {
    return blocks.openSlots().stream()
        .sorted(Comparator.comparingLong(each -> each.sequence))
        .toList();
  }

  /// Returns the memory of the shreds of all incomplete batches.
  long heldBytes() {
    long bytes = 0;
    for (SlotBatches slot : blocks.openSlots()) {
      bytes += slot.heldBytes();
    }
    return bytes;
  }

  /// Frees the shreds of the oldest slots until the memory limit is met. With a store, such a slot
  /// is completed from it later; without one, it becomes a gap.
  ///
  /// @param storedSlot the slot whose shreds are being added from the store, or -1
  private void freeMemory(long storedSlot) {
    for (SlotBatches slot : oldestFirst()) {
      if (slot.heldBytes() == 0 || heldBytes() <= maxHeldBytes) {
        continue;
      }
      // Once a slot's end is known, no later event starts a read from the store.
      if (store.isPresent() && slot.block.slot() != storedSlot && !slot.isEndKnown()) {
        evictions.incrementAndGet();
        slot.dropHeldShreds();
      } else if (store.isEmpty() || slot.heldBytes() > STORED_BATCH_FACTOR * maxHeldBytes) {
        evictions.incrementAndGet();
        blocks.lost(slot.block.slot(), ChainEntry.Reason.OVERLOADED);
      }
    }
  }

  /// Returns how often the shreds of a slot were freed to meet the memory limit. Thread-safe.
  long evictions() {
    return evictions.get();
  }

  /// Records that shreds of the slot did not fit into the ring.
  void dropped(long slotNumber, long parentSlot) {
    SlotBatches slot = open(slotNumber, parentSlot);
    if (slot != null && store.isEmpty()) {
      blocks.lost(slotNumber, ChainEntry.Reason.OVERLOADED);
    } else if (slot != null) {
      slot.hasDrops = true;
      refillIfShredsDropped(slotNumber);
    }
  }

  /// Records that the block assembler has completed the slot. Shreds of it that were dropped are
  /// then read from the store.
  void finish(long slotNumber, int lastIndex, Optional<Hash> blockId) {
    SlotBatches slot = blocks.openSlot(slotNumber);
    if (slot != null) {
      slot.setEnd(lastIndex, blockId);
      closeIfComplete(slot);
      refillIfShredsDropped(slotNumber);
    }
  }

  private void refillIfShredsDropped(long slotNumber) {
    SlotBatches slot = blocks.openSlot(slotNumber);
    if (slot != null && slot.hasDrops && slot.isEndKnown()) {
      read(
          slotNumber,
          slot.blockId(),
          shreds -> {
            slot.dropHeldShreds();
            addAll(shreds);
            if (blocks.isOpen(slotNumber)) {
              blocks.lost(slotNumber, ChainEntry.Reason.OVERLOADED);
            }
          });
    }
  }

  private void read(long slotNumber, Optional<Hash> blockId, Consumer<List<byte[]>> action) {
    CompletableFuture<List<byte[]>> shreds =
        blockId.isPresent()
            ? store.orElseThrow().block(new BlockRef(slotNumber, blockId.get()))
            : store.orElseThrow().block(slotNumber);
    refill = new Refill(shreds, action);
    var _ = shreds.whenComplete((_, _) -> onRefilled.run());
  }

  private void addAll(List<byte[]> shreds) {
    var view = new ShredView();
    for (byte[] shred : shreds) {
      var _ = view.parse(shred, 0, shred.length);
      add(view, StreamEvent.NO_TIME, true);
    }
  }

  /// Returns whether a read from the ledger is in progress. If the read has completed, processes
  /// its shreds first. While this returns true no other method may be called, so that the block
  /// being read, or its gap, precedes any later event.
  boolean isWaiting() {
    Refill current = refill;
    if (current != null && current.shreds().isDone()) {
      refill = null;
      current.action().accept(current.shreds().join());
    }
    return refill != null;
  }

  /// Returns whether a read from the ledger has yet to be processed by [#isWaiting].
  boolean hasRefill() {
    return refill != null;
  }

  void abandon(long slot) {
    if (blocks.isOpen(slot)) {
      blocks.abandoned(slot);
    }
  }

  void abort(long slot) {
    if (blocks.isOpen(slot)) {
      blocks.aborted(slot);
    }
  }

  /// Reports the next entry of the finalized chain. A finalized block that has not been delivered
  /// is read from the store or, failing that, reported as a gap.
  void finalized(ChainEntry entry) {
    if (nextFinalizedSlot >= 0 && nextFinalizedSlot < entry.firstSlot()) {
      lost(nextFinalizedSlot, entry.firstSlot() - 1);
    }
    long last = entry.lastSlot();
    nextFinalizedSlot = last + 1;
    blocks.closed.forgetOutcomesBefore(last - RETAINED_SLOTS);
    switch (entry) {
      case ChainEntry.Gap gap -> blocks.gap(gap);
      case ChainEntry.Block link -> {
        retractSkipped(link);
        BlockRef block = link.block();
        if (blocks.closed.isDelivered(block) || blocks.closed.isLost(last) || store.isEmpty()) {
          reportFinalizedOrGap(block);
        } else {
          read(last, Optional.of(block.id()), shreds -> deliverStored(block, shreds));
        }
      }
    }
  }

  /// Retracts the slots between a block and its parent.
  void retractSkipped(ChainEntry.Block block) {
    long last = block.lastSlot();
    for (long slot = Math.max(block.firstSlot(), last - RETAINED_SLOTS); slot < last; slot++) {
      retract(slot);
    }
  }

  private void deliverStored(BlockRef block, List<byte[]> shreds) {
    if (!shreds.isEmpty()) {
      blocks.replaced(block.slot(), block.id());
      addAll(shreds);
      finish(block.slot(), shreds.size() - 1, Optional.of(block.id()));
    }
    reportFinalizedOrGap(block);
  }

  private void reportFinalizedOrGap(BlockRef block) {
    if (blocks.closed.isDelivered(block)) {
      blocks.finalized(block.slot(), block.id());
    } else if (!blocks.closed.isLost(block.slot())) {
      retract(block.slot());
      lost(block.slot(), block.slot());
    }
  }

  /// Closes a slot as abandoned, and emits the retraction if it was open or delivered.
  private void retract(long slot) {
    if (blocks.isOpen(slot) || blocks.closed.isDelivered(slot)) {
      blocks.abandoned(slot);
    } else {
      blocks.closed.setAbandoned(slot);
    }
  }

  /// Abandons the open slots from `first` to `last`, inclusive, and reports that range as a gap.
  /// Used when the records for these slots were lost before they reached this thread.
  void lost(long first, long last) {
    abandon(first, last);
    blocks.gap(new ChainEntry.Gap(first, last, ChainEntry.Reason.OVERLOADED));
  }

  /// Abandons the open slots from `first` to `last`, inclusive.
  void abandon(long first, long last) {
    for (StreamBlock block : blocks.openFrom(first)) {
      if (block.slot() <= last) {
        abandon(block.slot());
      }
    }
  }
}
