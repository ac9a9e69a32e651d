package org.vexor.turbine.entries;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.turbine.block.Deshredder;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.store.ChainEntry;

/// The slots of an [EntryStream]: those still open, and what the listener received of the others.
/// Not thread-safe.
final class StreamedSlots {
  /// Twice what a live assembler holds: reached only when the ends of slots were dropped.
  private static final int MAX_OPEN = 256;

  /// Of shreds whose batch is incomplete.
  private static final long MAX_HELD_BYTES = 64L << 20;

  /// Closed slots are remembered this far behind finality, and up to a total.
  private static final int RETAINED_SLOTS = 1_024;

  private static final int MAX_CLOSED = 1 << 18;

  private final EntryListener listener;
  private final Deshredder deshredder = new Deshredder();
  private final EntryBatchReader reader = new EntryBatchReader();
  private final ArrayDeque<byte[]> spare = new ArrayDeque<>();
  private final LinkedHashMap<Long, SlotBatches> open = new LinkedHashMap<>();

  /// The id of the block that the listener received whole, or empty if the slot was abandoned.
  private final NavigableMap<Long, Optional<Hash>> closed = new TreeMap<>();

  private long heldBytes;
  private long nextSlot = -1;

  StreamedSlots(EntryListener listener) {
    this.listener = listener;
  }

  void add(ShredView shred) {
    Long number = shred.slot();
    SlotBatches slot = open.get(number);
    if (slot == null) {
      if (closed.containsKey(number)) {
        return;
      }
      slot = new SlotBatches(number, listener, spare);
      open.put(number, slot);
      listener.started(number, shred.parentSlot());
    }
    heldBytes -= slot.heldBytes();
    slot.add(shred, deshredder, reader);
    settle(number, slot);
    while (open.size() > MAX_OPEN || heldBytes > MAX_HELD_BYTES) {
      abandon(open.firstEntry().getKey());
    }
  }

  void finish(long number, int lastIndex, Optional<Hash> blockId) {
    update(number, slot -> slot.finished(lastIndex, blockId));
  }

  void abandon(long number) {
    update(number, SlotBatches::abandon);
  }

  void replace(long number, Hash by) {
    if (closed.containsKey(number)) {
      listener.replaced(number, by);
    }
    update(number, slot -> slot.replace(by));
    closed.remove(number);
  }

  private void update(long number, Consumer<SlotBatches> change) {
    SlotBatches slot = open.get(number);
    if (slot != null) {
      heldBytes -= slot.heldBytes();
      change.accept(slot);
      settle(number, slot);
    }
  }

  private void settle(long number, SlotBatches slot) {
    heldBytes += slot.heldBytes();
    if (slot.isClosed()) {
      open.remove(number);
      closed.put(number, slot.delivered());
      if (closed.size() > MAX_CLOSED) {
        closed.pollFirstEntry();
      }
    }
  }

  /// Reports the next entry of the chain; a block that the listener did not receive whole is a gap.
  void finalized(ChainEntry entry) {
    if (nextSlot >= 0 && nextSlot < entry.firstSlot()) {
      lost(nextSlot, entry.firstSlot() - 1);
    }
    long last = entry.lastSlot();
    nextSlot = last + 1;
    switch (entry) {
      case ChainEntry.Gap gap -> listener.gap(gap);
      case ChainEntry.Block(BlockRef block, long parent) -> {
        for (long skipped = Math.max(parent + 1, last - RETAINED_SLOTS);
            skipped < last;
            skipped++) {
          retract(skipped);
        }
        if (Optional.of(block.id()).equals(closed.get(last))) {
          listener.finalized(last, block.id());
        } else {
          retract(last);
          lost(last, last);
        }
      }
    }
    closed.headMap(last - RETAINED_SLOTS).clear();
  }

  private void retract(long number) {
    if (closed.getOrDefault(number, Optional.empty()).isPresent()) {
      listener.abandoned(number);
    }
    abandon(number);
    closed.put(number, Optional.empty());
  }

  private void lost(long first, long last) {
    listener.gap(new ChainEntry.Gap(first, last, ChainEntry.Reason.OVERLOADED));
  }

  void abandonAll() {
    new TreeSet<>(open.keySet()).forEach(this::abandon);
  }
}
