package org.vexor.tpu.history;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;
import org.vexor.solana.Signature;

/// One lock stripe of a [TransactionHistory]. Thread-safe.
final class Shelf {
  private final int most;
  private final SequencedMap<Signature, StoryDraft> stories = new LinkedHashMap<>();
  private long forgotten;
  private long forgottenOpen;

  Shelf(int most) {
    this.most = most;
  }

  /// Adds an entry, and evicts the oldest if the stripe is full. An acceptance replaces a refusal.
  ///
  /// @return false if the signature already has an entry
  synchronized boolean begin(Signature signature, StoryDraft story) {
    StoryDraft before = stories.get(signature);
    if (before != null && (!before.isRefused() || story.isRefused())) {
      return false;
    }
    stories.remove(signature);
    if (stories.size() >= most) {
      forgotten++;
      if (!stories.pollFirstEntry().getValue().isOver()) {
        forgottenOpen++;
      }
    }
    stories.put(signature, story);
    return true;
  }

  synchronized void removeIfEnded(Signature signature) {
    stories.computeIfPresent(signature, (_, story) -> story.isEnded() ? null : story);
  }

  /// Applies `action` to an entry, under the lock.
  ///
  /// @return its result; empty if there is no entry
  synchronized <T> Optional<T> with(Signature signature, Function<StoryDraft, T> action) {
    StoryDraft story = stories.get(signature);
    return story == null ? Optional.empty() : Optional.of(action.apply(story));
  }

  /// The most recently added entries, newest first.
  synchronized List<TransactionStory> latest(int most) {
    return stories.sequencedValues().reversed().stream()
        .limit(most)
        .map(StoryDraft::story)
        .toList();
  }

  synchronized long kept() {
    return stories.size();
  }

  synchronized long open() {
    return stories.values().stream().filter(story -> !story.isOver()).count();
  }

  synchronized long forgotten() {
    return forgotten;
  }

  synchronized long forgottenOpen() {
    return forgottenOpen;
  }
}
