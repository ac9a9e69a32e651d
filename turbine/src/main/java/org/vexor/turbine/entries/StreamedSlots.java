package org.vexor.turbine.entries;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.turbine.block.Deshredder;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.store.ChainEntry;

/// The per-slot state of an [EntryStream]: the open slots, and the outcome that the listener
/// received for each closed one. Not thread-safe.
final class StreamedSlots {
  /// The maximum number of open slots: twice as many as the block assembler of a live node allows.
  private static final int MAX_OPEN = 256;

  /// A block that is read from the ledger may exceed the memory limit by this factor, so that a
  /// single large batch is still delivered.
  private static final int STORED_BATCH_FACTOR = 2;

  /// Closed slots are remembered this far behind the finalized slot, up to `MAX_CLOSED` in total.
  private static final int RETAINED_SLOTS = 1_024;

  private static final int MAX_CLOSED = 1 << 18;

  /// A block that is being read from the ledger, and what to do with its shreds.
  private record Refill(CompletableFuture<List<byte[]>> shreds, Consumer<List<byte[]>> action) {}

  private final EntryListener listener;
  private final Optional<EntryStream.Store> store;
  private final Runnable onRefilled;
  private final long maxHeldBytes;
  private final Deshredder deshredder = new Deshredder();
  private final EntryBatchReader reader = new EntryBatchReader();
  private final byte[] pieceBuffer = new byte[BatchPrefixes.MAX_PIECE_BYTES];
  private final ArrayDeque<byte[]> bufferPool = new ArrayDeque<>();
  private final LinkedHashMap<Long, SlotBatches> open = new LinkedHashMap<>();
  private final NavigableMap<Long, SlotBatches.Outcome> closed = new TreeMap<>();
  private final AtomicLong evictions = new AtomicLong();
  private @Nullable Refill refill;
  private long heldBytes;

  /// The slot at which the next entry of the finalized chain should start, or -1 before the first.
  private long nextFinalizedSlot = -1;

  /// Creates the state of a stream without slots.
  ///
  /// @param onRefilled called, on an arbitrary thread, when a read from `store` completes, so that
  ///   [#isWaiting] should be called again
  /// @param maxHeldBytes the memory limit for the shreds of incomplete batches, over all slots
  StreamedSlots(
      EntryListener listener,
      Optional<EntryStream.Store> store,
      Runnable onRefilled,
      long maxHeldBytes) {
    this.maxHeldBytes = maxHeldBytes;
    this.listener = listener;
    this.store = store;
    this.onRefilled = onRefilled;
  }

  void add(ShredView shred) {
    add(shred, false);
  }

  private void add(ShredView shred, boolean isStored) {
    Long slotNumber = shred.slot();
    SlotBatches slot = open(slotNumber, shred.parentSlot());
    if (slot == null) {
      return;
    }
    heldBytes -= slot.heldBytes();
    slot.add(shred, deshredder, reader);
    afterUpdate(slotNumber, slot);
    while (open.size() > MAX_OPEN) {
      update(open.firstEntry().getKey(), oldest -> oldest.closeAsGap(ChainEntry.Reason.OVERLOADED));
    }
    if (heldBytes > maxHeldBytes) {
      freeMemory(isStored ? slotNumber : -1);
    }
  }

  /// Emits the entries of incomplete batches that have become readable since the last call.
  void emitPieces() {
    for (SlotBatches slot : open.values()) {
      slot.emitPieces(pieceBuffer);
    }
  }

  /// Frees the shreds of the oldest slots until the memory limit is met. With a store, such a slot
  /// is completed from it later; without one, it becomes a gap.
  ///
  /// @param storedSlot the slot whose shreds are being added from the store, or -1
  private void freeMemory(long storedSlot) {
    for (long slotNumber : List.copyOf(open.keySet())) {
      SlotBatches slot = open.get(slotNumber);
      if (slot == null || slot.heldBytes() == 0 || heldBytes <= maxHeldBytes) {
        continue;
      }
      // Once a slot's end is known, no later event starts a read from the store.
      if (store.isPresent() && slotNumber != storedSlot && !slot.isEndKnown()) {
        evictions.incrementAndGet();
        update(slotNumber, SlotBatches::dropHeldShreds);
      } else if (store.isEmpty() || slot.heldBytes() > STORED_BATCH_FACTOR * maxHeldBytes) {
        evictions.incrementAndGet();
        update(slotNumber, batches -> batches.closeAsGap(ChainEntry.Reason.OVERLOADED));
      }
    }
  }

  /// Returns how often the shreds of a slot were freed to meet the memory limit. Thread-safe.
  long evictions() {
    return evictions.get();
  }

  /// Returns the state of a slot, and opens the slot if it is new. Returns null if it is closed.
  private @Nullable SlotBatches open(Long slotNumber, long parentSlot) {
    SlotBatches slot = open.get(slotNumber);
    if (slot == null && !closed.containsKey(slotNumber)) {
      slot = new SlotBatches(slotNumber, listener, bufferPool);
      open.put(slotNumber, slot);
      listener.started(slotNumber, parentSlot);
    }
    return slot;
  }

  /// Records that shreds of the slot did not fit into the ring.
  void dropped(long slotNumber, long parentSlot) {
    SlotBatches slot = open(slotNumber, parentSlot);
    if (slot != null && store.isEmpty()) {
      update(slotNumber, batches -> batches.closeAsGap(ChainEntry.Reason.OVERLOADED));
    } else if (slot != null) {
      slot.hasDrops = true;
      refillIfShredsDropped(slotNumber);
    }
  }

  /// Records that the block assembler has completed the slot. Shreds of it that were dropped are
  /// then read from the store.
  void finish(long slotNumber, int lastIndex, Optional<Hash> blockId) {
    update(slotNumber, slot -> slot.finished(lastIndex, blockId));
    refillIfShredsDropped(slotNumber);
  }

  private void refillIfShredsDropped(long slotNumber) {
    SlotBatches slot = open.get(slotNumber);
    if (slot != null && slot.hasDrops && slot.isEndKnown()) {
      read(
          slotNumber,
          slot.blockId(),
          shreds -> {
            update(slotNumber, SlotBatches::dropHeldShreds);
            addAll(shreds);
            update(slotNumber, incomplete -> incomplete.closeAsGap(ChainEntry.Reason.OVERLOADED));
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
      add(view, true);
    }
  }

  /// Returns whether a read from the ledger is in progress. If the read has completed, processes
  /// its shreds first. While this returns true no other method may be called, so that the listener
  /// receives the block being read, or its gap, before any later data.
  boolean isWaiting() {
    Refill current = refill;
    if (current != null && current.shreds().isDone()) {
      refill = null;
      current.action().accept(current.shreds().join());
    }
    return refill != null;
  }

  void abandon(long slotNumber) {
    update(slotNumber, SlotBatches::abandon);
  }

  void abort(long slotNumber) {
    update(slotNumber, SlotBatches::abort);
  }

  void replace(long slotNumber, Hash replacementId) {
    if (closed.containsKey(slotNumber)) {
      listener.replaced(slotNumber, replacementId);
    }
    update(slotNumber, slot -> slot.replace(replacementId));
    closed.remove(slotNumber);
  }

  private void update(long slotNumber, Consumer<SlotBatches> change) {
    SlotBatches slot = open.get(slotNumber);
    if (slot != null) {
      heldBytes -= slot.heldBytes();
      change.accept(slot);
      afterUpdate(slotNumber, slot);
    }
  }

  /// Completes a change to `slot`: adds its buffered bytes back to `heldBytes`, and moves it to
  /// `closed` if it now has an outcome.
  private void afterUpdate(long slotNumber, SlotBatches slot) {
    heldBytes += slot.heldBytes();
    SlotBatches.Outcome outcome = slot.outcome();
    if (outcome != null) {
      open.remove(slotNumber);
      closed.put(slotNumber, outcome);
      while (closed.size() > MAX_CLOSED) {
        closed.pollFirstEntry();
      }
    }
  }

  /// Reports the next entry of the finalized chain to the listener. A finalized block that the
  /// listener has not received is read from the store or, failing that, reported as a gap.
  void finalized(ChainEntry entry) {
    if (nextFinalizedSlot >= 0 && nextFinalizedSlot < entry.firstSlot()) {
      lost(nextFinalizedSlot, entry.firstSlot() - 1);
    }
    long last = entry.lastSlot();
    nextFinalizedSlot = last + 1;
    closed.headMap(last - RETAINED_SLOTS).clear();
    switch (entry) {
      case ChainEntry.Gap gap -> listener.gap(gap);
      case ChainEntry.Block link -> {
        retractSkipped(link);
        BlockRef block = link.block();
        if (isDelivered(block) || isReportedAsGap(last) || store.isEmpty()) {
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
      replace(block.slot(), block.id());
      addAll(shreds);
      finish(block.slot(), shreds.size() - 1, Optional.of(block.id()));
    }
    reportFinalizedOrGap(block);
  }

  private void reportFinalizedOrGap(BlockRef block) {
    if (isDelivered(block)) {
      listener.finalized(block.slot(), block.id());
    } else if (!isReportedAsGap(block.slot())) {
      retract(block.slot());
      lost(block.slot(), block.slot());
    }
  }

  private boolean isDelivered(BlockRef block) {
    return closed.get(block.slot()) instanceof SlotBatches.Outcome.Delivered(Hash id)
        && id.equals(block.id());
  }

  private boolean isReportedAsGap(long slotNumber) {
    return closed.get(slotNumber) instanceof SlotBatches.Outcome.Lost;
  }

  /// Marks a slot as abandoned, and notifies the listener if the slot was open or delivered.
  private void retract(long slotNumber) {
    if (closed.get(slotNumber) instanceof SlotBatches.Outcome.Delivered) {
      listener.abandoned(slotNumber);
    }
    abandon(slotNumber);
    closed.put(slotNumber, new SlotBatches.Outcome.Abandoned());
  }

  /// Abandons the open slots from `first` to `last`, inclusive, and reports that range as a gap.
  /// Used when the records for these slots were lost before they reached this thread.
  void lost(long first, long last) {
    new TreeSet<>(open.keySet()).subSet(first, true, last, true).forEach(this::abandon);
    listener.gap(new ChainEntry.Gap(first, last, ChainEntry.Reason.OVERLOADED));
  }

  void abandonAll() {
    new TreeSet<>(open.keySet()).forEach(this::abandon);
  }
}
