package org.vexor.tpu.history;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;
import org.vexor.solana.Signature;

/// One lock stripe of a [TransactionHistory]: a bounded map that holds a share of its entries.
/// Thread-safe.
final class HistoryStripe {
  private final int limit;
  private final SequencedMap<Signature, HistoryEntry> entries = new LinkedHashMap<>();
  private long evicted;
  private long evictedPending;

  HistoryStripe(int limit) {
    this.limit = limit;
  }

  /// Adds an entry, and evicts the oldest if the stripe is full. An existing entry is replaced only
  /// if it was refused and the new one is not.
  ///
  /// @return false if an existing entry was kept instead
  synchronized boolean add(Signature signature, HistoryEntry entry) {
    HistoryEntry existing = entries.get(signature);
    if (existing != null && (!existing.isRefused() || entry.isRefused())) {
      return false;
    }
    entries.remove(signature);
    if (entries.size() >= limit) {
      evicted++;
      if (!entries.pollFirstEntry().getValue().isSendingStopped()) {
        evictedPending++;
      }
    }
    entries.put(signature, entry);
    return true;
  }

  synchronized void removeIfEnded(Signature signature) {
    entries.computeIfPresent(signature, (_, entry) -> entry.hasUnknownOutcome() ? null : entry);
  }

  /// Applies `action` to an entry, under the lock.
  ///
  /// @return its result; empty if there is no entry
  synchronized <T> Optional<T> withEntry(Signature signature, Function<HistoryEntry, T> action) {
    HistoryEntry entry = entries.get(signature);
    return entry == null ? Optional.empty() : Optional.of(action.apply(entry));
  }

  /// The most recently added entries, newest first.
  synchronized List<TransactionStory> latest(int limit) {
    return entries.sequencedValues().reversed().stream()
        .limit(limit)
        .map(HistoryEntry::story)
        .toList();
  }

  synchronized long size() {
    return entries.size();
  }

  synchronized long pendingCount() {
    return entries.values().stream().filter(entry -> !entry.isSendingStopped()).count();
  }

  synchronized long evicted() {
    return evicted;
  }

  /// Returns the number of entries that were evicted while their transaction was still pending.
  synchronized long evictedPending() {
    return evictedPending;
  }
}
