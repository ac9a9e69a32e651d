package org.vexor.serve.stream.table;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.vexor.solana.entry.EntryBatchReader;

/// The lookup table instructions of incomplete blocks. Not thread-safe.
final class PendingChanges {
  private final EntryBatchReader reader = new EntryBatchReader();

  /// By slot, and then by the first shred index of the batch.
  private final Map<Long, NavigableMap<Integer, List<TableChange>>> changes = new HashMap<>();

  void addBatch(long slot, int firstIndex, byte[] bytes, int length) {
    List<TableChange> batchChanges = new ArrayList<>();
    var _ = reader.wrap(bytes, 0, length);
    while (reader.nextEntry()) {
      while (reader.nextTransaction()) {
        batchChanges.addAll(TableChange.of(reader.transaction()));
      }
    }
    if (!batchChanges.isEmpty()) {
      changes.computeIfAbsent(slot, _ -> new TreeMap<>()).put(firstIndex, batchChanges);
    }
  }

  /// Discards the changes of the slot's batches before a shred index.
  void discardBefore(long slot, int index) {
    changes.getOrDefault(slot, new TreeMap<>()).headMap(index).clear();
  }

  /// Removes and returns the changes of a block, in order.
  List<TableChange> remove(long slot) {
    NavigableMap<Integer, List<TableChange>> batches = changes.remove(slot);
    return batches == null ? List.of() : batches.values().stream().flatMap(List::stream).toList();
  }
}
