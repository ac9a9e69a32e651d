package org.vexor.node.cli.ledger;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.vexor.solana.Signature;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.store.IdentifiedBlock;
import org.vexor.turbine.store.ShredStore;

/// Appends the shreds that a ledger does not have yet. It caches the indexes of the stored shreds
/// for recent slots, and reads those of any other slot from the ledger. Not thread-safe.
final class ImportWriter {
  /// The size of [#storedIndexes], at about 200 bytes per entry, from which a new slot clears it.
  private static final int MAX_CACHE_ENTRIES = 16_384;

  private record SetKey(long slot, int fecSetIndex) {}

  /// Identifies 64 consecutive indexes; those of coding shreds are complemented. An equivocating
  /// leader's blocks share indexes, but not signatures.
  private record IndexRange(SetKey set, Signature signature, int number) {}

  private final ShredStore store;
  private final ShredView storedView = new ShredView();
  private final Set<Long> cachedSlots = new HashSet<>();

  /// A bitmap of the stored shreds for each range in [#cachedSlots].
  private final Map<IndexRange, Long> storedIndexes = new HashMap<>();

  ImportWriter(ShredStore store) {
    this.store = store;
  }

  /// Appends a shred, or returns false if it is stored already.
  boolean add(ShredView shred) throws IOException {
    if (!cachedSlots.contains(shred.slot())) {
      if (storedIndexes.size() >= MAX_CACHE_ENTRIES) {
        flush();
      }
      cachedSlots.add(shred.slot());
      int _ = store.content().read(shred.slot(), (_, stored) -> load(stored));
    }
    boolean isNew = markStored(shred);
    if (isNew) {
      append(shred.bytes(), shred.base(), shred.length());
    }
    return isNew;
  }

  /// Commits the appended shreds, and clears the cache.
  void flush() throws IOException {
    store.commit();
    for (long slot : equivocatedSlots()) {
      restoreCompleteBlock(slot);
    }
    store.commit();
    cachedSlots.clear();
    storedIndexes.clear();
  }

  /// Stores a shred, with the current time as its arrival time.
  private void append(byte[] bytes, int offset, int length) throws IOException {
    store.append(System.currentTimeMillis() * 1_000_000, bytes, offset, length);
  }

  private Set<Long> equivocatedSlots() {
    Map<SetKey, Signature> signatures = new HashMap<>();
    Set<Long> slots = new TreeSet<>();
    for (IndexRange range : storedIndexes.keySet()) {
      Signature other = signatures.put(range.set(), range.signature());
      if (other != null && !other.equals(range.signature())) {
        slots.add(range.set().slot());
      }
    }
    return slots;
  }

  /// Stores a complete block again if a part of another has displaced some of its shreds. Without a
  /// finality record, readers take the last shred of each index.
  private void restoreCompleteBlock(long slot) throws IOException {
    if (store.content().finality().blockAt(slot).isEmpty()
        && IdentifiedBlock.lastComplete(store.content().currentShreds(slot)).isEmpty()) {
      List<byte[]> stored = new ArrayList<>();
      int _ = store.content().read(slot, (_, shred) -> stored.add(shred));
      for (byte[] shred : IdentifiedBlock.lastComplete(stored).orElse(List.of())) {
        append(shred, 0, shred.length);
      }
    }
  }

  private void load(byte[] shred) {
    if (storedView.parse(shred, 0, shred.length) == ShredRefusal.NONE) {
      boolean _ = markStored(storedView);
    }
  }

  /// Records that a shred is stored. Returns false if it already was.
  private boolean markStored(ShredView shred) {
    int index = shred.isData() ? shred.index() : ~shred.index();
    var range =
        new IndexRange(
            new SetKey(shred.slot(), shred.fecSetIndex()),
            Signature.of(shred.bytes(), shred.base()),
            Math.floorDiv(index, Long.SIZE));
    long bit = 1L << Math.floorMod(index, Long.SIZE);
    long bitmap = storedIndexes.getOrDefault(range, 0L);
    storedIndexes.put(range, bitmap | bit);
    return (bitmap & bit) == 0;
  }
}
