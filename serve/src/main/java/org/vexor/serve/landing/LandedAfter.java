package org.vexor.serve.landing;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.vexor.tpu.history.Sighting;
import org.vexor.tpu.history.TransactionStory;

/// How many slots transactions took from the first sending to their block: what users count, since
/// slots differ in length from cluster to cluster.
final class LandedAfter {
  /// More are told as one group.
  private static final long MOST = 8;

  private LandedAfter() {}

  /// Empty where it did not land, or the slot of sending was not known. A leader that got it one
  /// slot early may have put it into the block before: that is 0.
  static OptionalLong slots(TransactionStory story) {
    Optional<Sighting> seen = story.seen();
    if (seen.isEmpty() || story.attempts().isEmpty() || story.attempts().getFirst().slot() < 0) {
      return OptionalLong.empty();
    }
    return OptionalLong.of(Math.max(0, seen.get().slot() - story.attempts().getFirst().slot()));
  }

  /// A line with the histogram; empty where nothing landed.
  static Optional<String> text(List<Optional<TransactionStory>> stories) {
    Map<Long, Integer> counts = new TreeMap<>();
    for (Optional<TransactionStory> story : stories) {
      story
          .map(LandedAfter::slots)
          .orElse(OptionalLong.empty())
          .ifPresent(slots -> counts.merge(Math.min(MOST, slots), 1, Integer::sum));
    }
    return counts.isEmpty()
        ? Optional.empty()
        : Optional.of(
            counts.entrySet().stream()
                .map(each -> label(each.getKey()) + ": " + each.getValue())
                .collect(Collectors.joining(", ", "  slots from sending to landing  ", "")));
  }

  private static String label(long slots) {
    return slots == MOST ? MOST + " or more" : Long.toString(slots);
  }
}
