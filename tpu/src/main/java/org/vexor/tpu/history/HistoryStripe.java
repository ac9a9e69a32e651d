package org.vexor.tpu.history;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;
import org.vexor.solana.Signature;

/// One lock stripe of a [TransactionHistory]. Thread-safe.
final class HistoryStripe {
  private final int limit;
  private final SequencedMap<Signature, HistoryEntry> entries = new LinkedHashMap<>();
  private long forgotten;
  private long forgottenOpen;

  HistoryStripe(int limit) {
    this.limit = limit;
  }

  /// Adds an entry, and evicts the oldest if the stripe is full. An acceptance replaces a refusal.
  ///
  /// @return false if the signature already has an entry
  synchronized boolean begin(Signature signature, HistoryEntry story) {
    HistoryEntry before = entries.get(signature);
    if (before != null && (!before.isRefused() || story.isRefused())) {
      return false;
    }
    entries.remove(signature);
    if (entries.size() >= limit) {
      forgotten++;
      if (!entries.pollFirstEntry().getValue().isOver()) {
        forgottenOpen++;
      }
    }
    entries.put(signature, story);
    return true;
  }

  synchronized void removeIfEnded(Signature signature) {
    entries.computeIfPresent(signature, (_, story) -> story.isEnded() ? null : story);
  }

  /// Applies `action` to an entry, under the lock.
  ///
  /// @return its result; empty if there is no entry
  synchronized <T> Optional<T> with(Signature signature, Function<HistoryEntry, T> action) {
    HistoryEntry story = entries.get(signature);
    return story == null ? Optional.empty() : Optional.of(action.apply(story));
  }

  /// The most recently added entries, newest first.
  synchronized List<TransactionStory> latest(int limit) {
    return entries.sequencedValues().reversed().stream()
        .limit(limit)
        .map(HistoryEntry::story)
        .toList();
  }

  synchronized long kept() {
    return entries.size();
  }

  synchronized long open() {
    return entries.values().stream().filter(story -> !story.isOver()).count();
  }

  synchronized long forgotten() {
    return forgotten;
  }

  synchronized long forgottenOpen() {
    return forgottenOpen;
  }
}
