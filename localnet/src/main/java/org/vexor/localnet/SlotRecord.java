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
  private final boolean tracksFinality;
  private final List<Optional<BlockSummary>> blocks = new ArrayList<>();

  /// The finalization time by node, or 0.
  private final long[] finalNs;

  private Optional<SlotEvent.Produced> produced = Optional.empty();
  private Optional<SlotEvent.Skipped> skipped = Optional.empty();
  private boolean isPassedOver;
  private boolean isFast = true;
  private long excluded;
  private int recovered;
  private long lastNs = Long.MIN_VALUE;

  /// @param tracksFinality whether slots are finalized individually, as with Alpenglow
  SlotRecord(long slot, int nodes, boolean tracksFinality) {
    this.slot = slot;
    this.tracksFinality = tracksFinality;
    finalNs = new long[nodes];
    for (int node = 0; node < nodes; node++) {
      blocks.add(Optional.empty());
    }
  }

  void apply(SlotEvent event) {
    switch (event) {
      case SlotEvent.Produced production -> produced = Optional.of(production);
      case SlotEvent.Skipped skippedEvent -> skipped = Optional.of(skippedEvent);
      case SlotEvent.Completed completed -> {
        blocks.set(completed.node(), Optional.of(completed.block()));
        recovered += completed.block().recovered();
        lastNs = Math.max(lastNs, completed.atNs());
      }
      case SlotEvent.Abandoned abandoned -> recovered += abandoned.partial().recovered();
      case SlotEvent.Finalized finalized -> {
        if (finalNs[finalized.node()] == 0) {
          finalNs[finalized.node()] = finalized.atNs();
          isFast &= finalized.isFast();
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

  boolean isProduced() {
    return produced.isPresent();
  }

  /// Returns the parent slot.
  long parent() {
    return production().parent();
  }

  boolean isFinalOn(int node) {
    return finalNs[node] != 0;
  }

  /// Returns whether the slot can be reported: it was skipped, has reached all expected nodes, or
  /// has timed out.
  boolean isDecided(long nowNs, long timeoutNs) {
    return skipped.isPresent()
        || isPassedOver
        || (produced.isPresent()
            && (isCompleteEverywhere() || nowNs - produced.get().lastSentNs() > timeoutNs));
  }

  private boolean isCompleteEverywhere() {
    for (int node = 0; node < blocks.size(); node++) {
      boolean isReceived = blocks.get(node).isPresent();
      if (isExpected(node) && !(isReceived && (!tracksFinality || isFinalOn(node)))) {
        return false;
      }
    }
    return true;
  }

  /// Stops waiting for a bit set of nodes, unless the block reached no others.
  void exclude(long nodes) {
    if (isProduced() && (expectedNodes() & ~nodes) != 0) {
      excluded |= nodes;
    }
  }

  private long expectedNodes() {
    return production().recipients() & ~excluded;
  }

  /// Whether a node is expected to receive and finalize the block.
  private boolean isExpected(int node) {
    return (expectedNodes() >> node & 1) != 0;
  }

  int transactions() {
    return production().block().transactions();
  }

  int votes() {
    return production().block().votes();
  }

  /// Returns whether a node has received exactly the produced block.
  boolean hasOn(int node) {
    return blocks.get(node).filter(production().block()::isSameAs).isPresent();
  }

  private SlotEvent.Produced production() {
    return produced.orElseThrow(
        () -> new IllegalStateException("no block has been produced in slot " + slot));
  }

  SlotReport report() {
    SlotEvent.Produced production = production();
    List<Integer> missing = new ArrayList<>();
    List<Integer> different = new ArrayList<>();
    for (int node = 0; node < blocks.size(); node++) {
      if (isExpected(node) && !hasOn(node)) {
        (blocks.get(node).isPresent() ? different : missing).add(node);
      }
    }
    int nodes = Long.bitCount(expectedNodes());
    return new SlotReport(
        slot,
        production.leader(),
        production.block().shreds(),
        recovered,
        production.block().transactions(),
        nodes - missing.size(),
        nodes,
        lastNs == Long.MIN_VALUE ? 0 : lastNs - production.firstSentNs(),
        List.copyOf(missing),
        List.copyOf(different),
        tracksFinality ? Optional.of(finality(production)) : Optional.empty());
  }

  private SlotFinality finality(SlotEvent.Produced production) {
    long[] latenciesNs =
        LongStream.range(0, finalNs.length)
            .filter(node -> isExpected((int) node) && isFinalOn((int) node))
            .map(node -> finalNs[(int) node] - production.firstSentNs())
            .toArray();
    Arrays.sort(latenciesNs);
    return latenciesNs.length == 0
        ? new SlotFinality(0, 0, 0, false)
        : new SlotFinality(
            latenciesNs.length,
            latenciesNs[(latenciesNs.length - 1) / 2],
            latenciesNs[latenciesNs.length - 1],
            isFast);
  }
}
