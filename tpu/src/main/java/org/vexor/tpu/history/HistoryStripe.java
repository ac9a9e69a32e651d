package org.vexor.tpu.history;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;
import org.vexor.solana.Signature;

/// One lock stripe of a [TransactionHistory]: a bounded map that holds a subset of the history's
/// entries. Thread-safe.
final class HistoryStripe {
  private final int capacity;
  private final SequencedMap<Signature, HistoryEntry> entries = new LinkedHashMap<>();
  private long evictedCount;
  private long evictedPendingCount;

  HistoryStripe(int capacity) {
    this.capacity = capacity;
  }

  /// Adds an entry, and evicts the oldest if the stripe is full. If the signature already has an
  /// entry, that entry is replaced only if it records a refusal and the new one does not.
  ///
  /// @return false if the existing entry was kept instead
  synchronized boolean add(Signature signature, HistoryEntry entry) {
    HistoryEntry existing = entries.get(signature);
    if (existing != null && (!existing.isRefused() || entry.isRefused())) {
      return false;
    }
    entries.remove(signature);
    if (entries.size() >= capacity) {
      evictedCount++;
      if (!entries.pollFirstEntry().getValue().isSendingStopped()) {
        evictedPendingCount++;
      }
    }
    entries.put(signature, entry);
    return true;
  }

  synchronized void removeIfEnded(Signature signature) {
    entries.computeIfPresent(signature, (_, entry) -> entry.hasEndedWithoutBlock() ? null : entry);
  }

  /// Applies `action` to the entry of `signature` while holding the stripe's lock.
  ///
  /// @return the result of `action`; empty if there is no such entry
  synchronized <T> Optional<T> withEntry(Signature signature, Function<HistoryEntry, T> action) {
    HistoryEntry entry = entries.get(signature);
    return entry == null ? Optional.empty() : Optional.of(action.apply(entry));
  }

  /// Returns snapshots of at most `limit` of the most recently added entries, newest first.
  synchronized List<TransactionStory> latest(int limit) {
    return entries.sequencedValues().reversed().stream()
        .limit(limit)
        .map(HistoryEntry::snapshot)
        .toList();
  }

  synchronized long size() {
    return entries.size();
  }

  synchronized long pendingCount() {
    return entries.values().stream().filter(entry -> !entry.isSendingStopped()).count();
  }

  synchronized long evictedCount() {
    return evictedCount;
  }

  /// Returns the number of entries that were evicted while their transaction was still pending.
  synchronized long evictedPendingCount() {
    return evictedPendingCount;
  }
}
