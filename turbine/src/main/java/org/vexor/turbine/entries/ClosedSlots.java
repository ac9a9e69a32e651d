package org.vexor.turbine.entries;

import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.vexor.base.BoundedMaps;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;

/// How each closed slot of [LiveBlocks] was reported. Not thread-safe.
final class ClosedSlots {
  private static final int MAX_CLOSED = 1 << 18;
  private static final int MAX_SKIPPED = 65_536;

  private sealed interface Outcome {}

  /// @param blockId zero for a block without an ID
  private record Delivered(Hash blockId) implements Outcome {}

  private enum Retracted implements Outcome {
    ABANDONED,
    /// Also reported as a gap.
    LOST
  }

  private final NavigableMap<Long, Outcome> outcomes = new TreeMap<>();

  /// See [LiveBlocks#isSkipped]. Replays need these longer than the outcomes.
  private final NavigableSet<Long> skipped = new TreeSet<>();

  void setDelivered(long slot, Hash blockId) {
    BoundedMaps.putEvictingLowest(outcomes, slot, new Delivered(blockId), MAX_CLOSED);
  }

  void setAbandoned(long slot) {
    BoundedMaps.putEvictingLowest(outcomes, slot, Retracted.ABANDONED, MAX_CLOSED);
  }

  void setLost(long slot) {
    BoundedMaps.putEvictingLowest(outcomes, slot, Retracted.LOST, MAX_CLOSED);
  }

  void setSkipped(long slot) {
    BoundedMaps.addEvictingLowest(skipped, slot, MAX_SKIPPED);
  }

  /// Lets the slot be opened again, and returns whether it was closed.
  boolean reopen(long slot) {
    return outcomes.remove(slot) != null;
  }

  void remove(long slot) {
    outcomes.remove(slot);
    skipped.remove(slot);
  }

  void forgetOutcomesBefore(long slot) {
    outcomes.headMap(slot).clear();
  }

  boolean contains(long slot) {
    return outcomes.containsKey(slot);
  }

  boolean isDelivered(long slot) {
    return outcomes.get(slot) instanceof Delivered;
  }

  boolean isDelivered(BlockRef block) {
    return outcomes.get(block.slot()) instanceof Delivered(Hash id) && id.equals(block.id());
  }

  boolean isLost(long slot) {
    return outcomes.get(slot) == Retracted.LOST;
  }

  boolean isSkipped(long slot) {
    return skipped.contains(slot);
  }
}
