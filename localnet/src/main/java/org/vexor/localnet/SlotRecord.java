package org.vexor.localnet;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.vexor.turbine.block.BlockSummary;

/// Accumulates the events of one slot, which may arrive in any order. Not thread-safe.
final class SlotRecord {
  private final long slot;
  private final boolean getsFinal;
  private final List<Optional<BlockSummary>> blocks = new ArrayList<>();

  /// The finalization time by node, or 0.
  private final long[] finalNs;

  private Optional<SlotEvent.Produced> produced = Optional.empty();
  private Optional<SlotEvent.Skipped> skipped = Optional.empty();
  private boolean isPassedOver;
  private boolean isFast = true;
  private long excused;
  private int recovered;
  private long lastNs = Long.MIN_VALUE;

  /// @param tracksFinality whether slots are finalized individually, as with Alpenglow
  SlotRecord(long slot, int nodes, boolean getsFinal) {
    this.slot = slot;
    this.getsFinal = getsFinal;
    finalNs = new long[nodes];
    for (int node = 0; node < nodes; node++) {
      blocks.add(Optional.empty());
    }
  }

  void take(SlotEvent event) {
    switch (event) {
      case SlotEvent.Produced made -> produced = Optional.of(made);
      case SlotEvent.Skipped passed -> skipped = Optional.of(passed);
      case SlotEvent.Completed there -> {
        blocks.set(there.node(), Optional.of(there.block()));
        recovered += there.block().recovered();
        lastNs = Math.max(lastNs, there.atNs());
      }
      case SlotEvent.Abandoned gone -> recovered += gone.partial().recovered();
      case SlotEvent.Finalized known -> {
        if (finalNs[known.node()] == 0) {
          finalNs[known.node()] = known.atNs();
          isFast &= known.isFast();
        }
      }
    }
  }

  long slot() {
    return slot;
  }

  int leader() {
    return produced
        .map(SlotEvent.Produced::leader)
        .or(() -> skipped.map(SlotEvent.Skipped::leader))
        .orElseThrow(
            () -> new IllegalStateException("slot " + slot + " has not been recorded yet"));
  }

  OptionalLong skippedByNs() {
    return skipped.isPresent() ? OptionalLong.of(skipped.get().lateNs()) : OptionalLong.empty();
  }

  /// Marks the slot as skipped by consensus: a later finalized block does not descend from it.
  void passOver() {
    isPassedOver = true;
  }

  boolean isPassedOver() {
    return isPassedOver;
  }

  /// Returns whether the slot is known to be produced or skipped.
  boolean isKnown() {
    return produced.isPresent() || skipped.isPresent() || isPassedOver;
  }

  boolean isMade() {
    return produced.isPresent();
  }

  /// Returns the parent slot.
  long parent() {
    return made().parent();
  }

  boolean isFinalOn(int node) {
    return finalNs[node] != 0;
  }

  /// Returns whether the slot can be reported: it was skipped, has reached all expected nodes, or
  /// has timed out.
  boolean isDecided(long nowNs, long patienceNs) {
    return skipped.isPresent()
        || isPassedOver
        || (produced.isPresent()
            && (isEverywhere() || nowNs - produced.get().lastSentNs() > patienceNs));
  }

  private boolean isEverywhere() {
    for (int node = 0; node < blocks.size(); node++) {
      boolean isThere = blocks.get(node).isPresent();
      if (isMeant(node) && !(isThere && (!getsFinal || isFinalOn(node)))) {
        return false;
      }
    }
    return true;
  }

  /// Stops waiting for a bit set of nodes, unless the block reached no others.
  void excuse(long nodes) {
    if (isMade() && (audience() & ~nodes) != 0) {
      excused |= nodes;
    }
  }

  private long audience() {
    return made().audience() & ~excused;
  }

  /// Whether a node is expected to receive and finalize the block.
  private boolean isMeant(int node) {
    return (audience() >> node & 1) != 0;
  }

  int transactions() {
    return made().block().transactions();
  }

  int votes() {
    return made().block().votes();
  }

  /// Returns whether a node has received exactly the produced block.
  boolean hasOn(int node) {
    return blocks.get(node).filter(made().block()::isSameAs).isPresent();
  }

  private SlotEvent.Produced made() {
    return produced.orElseThrow(
        () -> new IllegalStateException("no block has been produced in slot " + slot));
  }

  SlotReport report() {
    SlotEvent.Produced made = made();
    List<Integer> missing = new ArrayList<>();
    List<Integer> different = new ArrayList<>();
    for (int node = 0; node < blocks.size(); node++) {
      if (isMeant(node) && !hasOn(node)) {
        (blocks.get(node).isPresent() ? different : missing).add(node);
      }
    }
    int nodes = Long.bitCount(audience());
    return new SlotReport(
        slot,
        made.leader(),
        made.block().shreds(),
        recovered,
        made.block().transactions(),
        nodes - missing.size(),
        nodes,
        lastNs == Long.MIN_VALUE ? 0 : lastNs - made.firstSentNs(),
        List.copyOf(missing),
        List.copyOf(different),
        getsFinal ? Optional.of(finality(made)) : Optional.empty());
  }

  private SlotFinality finality(SlotEvent.Produced made) {
    long[] after =
        LongStream.range(0, finalNs.length)
            .filter(node -> isMeant((int) node) && isFinalOn((int) node))
            .map(node -> finalNs[(int) node] - made.firstSentNs())
            .toArray();
    Arrays.sort(after);
    return after.length == 0
        ? new SlotFinality(0, 0, 0, false)
        : new SlotFinality(
            after.length, after[(after.length - 1) / 2], after[after.length - 1], isFast);
  }
}
