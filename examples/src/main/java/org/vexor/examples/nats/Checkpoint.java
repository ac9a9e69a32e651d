package org.vexor.examples.nats;

import java.util.ArrayList;
import java.util.List;

/// The state that a consumer stores to resume after a restart.
///
/// @param nextSlot the slot after the highest block or gap; negative to start at the first `final`
/// @param gaps the newest 4,096 gaps that a late block may still fill, in ascending order
public record Checkpoint(long nextSlot, List<Gap> gaps) {
  /// A range of slots whose blocks are missing, including both ends.
  public record Gap(long firstSlot, long lastSlot) {}

  private static final int MAX_GAPS = 4_096;

  public Checkpoint {
    gaps = List.copyOf(gaps.subList(Math.max(0, gaps.size() - MAX_GAPS), gaps.size()));
  }

  /// The checkpoint of a new consumer that starts at `firstSlot`.
  public static Checkpoint at(long firstSlot) {
    return new Checkpoint(firstSlot, List.of());
  }

  /// Whether the consumer still needs the block of this slot.
  boolean lacks(long slot) {
    return slot >= nextSlot
        || gaps.stream().anyMatch(gap -> gap.firstSlot() <= slot && slot <= gap.lastSlot());
  }

  Checkpoint afterGap(long firstSlot, long lastSlot) {
    List<Gap> extended = new ArrayList<>(gaps);
    extended.add(new Gap(firstSlot, lastSlot));
    return new Checkpoint(lastSlot + 1, extended);
  }

  /// Removes the block's slot, and the slots that it skips, from the gaps.
  Checkpoint afterBlock(long slot, long parentSlot) {
    List<Gap> remaining = new ArrayList<>();
    for (Gap gap : gaps) {
      if (gap.firstSlot() <= parentSlot) {
        remaining.add(new Gap(gap.firstSlot(), Math.min(gap.lastSlot(), parentSlot)));
      }
      if (gap.lastSlot() > slot) {
        remaining.add(new Gap(Math.max(gap.firstSlot(), slot + 1), gap.lastSlot()));
      }
    }
    return new Checkpoint(Math.max(nextSlot, slot + 1), remaining);
  }
}
