package org.vexor.serve.simulation;

import static org.junit.jupiter.api.Assertions.fail;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.vexor.serve.simulation.ScriptedBlock.Reference;
import org.vexor.solana.Signature;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.solana.transaction.TransactionView;

/// The data that one consumer has received, and the delivery guarantee as checks on it:
///
/// * When a block is reported complete or finalized, the consumer holds exactly its matching
///   transactions, once each, in the promised order and with the right indexes.
/// * Slots are finalized once, in chain order, from the slot that the consumer named. Every block
///   between them is in a gap, and every other block that was delivered has been retracted.
/// * Every gap was unavoidable.
///
/// Not thread-safe.
final class ReceivedData {
  /// The order in which an output delivers transactions.
  enum Order {
    /// Only finalized blocks, in chain order and block order. A position is an index in the block.
    CHAIN,
    /// Block order, except for a transaction that waits for its lookup table. A position is an
    /// index in the block.
    BLOCK,
    /// Batches as they arrive. A position is the index of the batch's first shred.
    ARRIVAL
  }

  private static final int MAX_RECENT_EVENTS = 40;

  private record Received(Signature signature, long position) {}

  private final String name;
  private final ScriptedChain chain;
  private final LongPredicate mayBeMissing;
  private final NavigableMap<Long, List<Received>> unfinalized = new TreeMap<>();
  private final Set<Long> gapSlots = new HashSet<>();

  /// The latest events, for the message of a failure.
  private final ArrayDeque<String> recentEvents = new ArrayDeque<>();

  private Order order;
  private boolean isFiltered;

  /// Blocks up to this slot may have been delivered partly under an earlier filter.
  private long filterChangeSlot = -1;

  /// The first slot that the consumer must receive, and has neither as finalized nor skipped.
  private long nextSlot = ScriptedChain.FIRST_SLOT;

  /// The first slot of which the connection may deliver anything. It is below [#nextSlot] only for
  /// a consumer that joined live.
  private long lowestSlot = ScriptedChain.FIRST_SLOT;

  private long firstCheckedSlot;

  /// Creates an empty record for a consumer that starts at the first slot of the chain.
  ///
  /// @param isFiltered whether the consumer receives only the transactions that use
  ///   [ScriptedChain#WATCHED]
  /// @param mayBeMissing whether the finalized block of a slot may be reported as a gap
  ReceivedData(
      String name,
      ScriptedChain chain,
      Order order,
      boolean isFiltered,
      LongPredicate mayBeMissing) {
    this.name = name;
    this.chain = chain;
    this.order = order;
    this.isFiltered = isFiltered;
    this.mayBeMissing = mayBeMissing;
  }

  /// Starts a connection that must deliver the slots from `slot` on, and no earlier ones.
  void resumeAt(long slot) {
    joinAt(slot);
    lowestSlot = slot;
  }

  /// Starts a connection that must deliver the slots from `slot` on, and may deliver parts of
  /// earlier ones.
  void joinAt(long slot) {
    note("start at " + slot);
    unfinalized.clear();
    gapSlots.clear();
    nextSlot = slot;
    lowestSlot = 0;
    firstCheckedSlot = 0;
  }

  /// For a live connection: ignores the slots before `slot`, at which the node's chain begins.
  /// Their blocks may arrive at any time, and are never settled.
  void ignoreSlotsBefore(long slot) {
    firstCheckedSlot = slot;
    nextSlot = Math.max(nextSlot, slot);
  }

  /// Applies a new request. A change to finalized blocks sends the unfinalized ones again.
  void onRequestChanged(Order newOrder, boolean newIsFiltered, long clusterSlot) {
    note("change to " + newOrder + (newIsFiltered ? " filtered" : ""));
    if (newOrder == Order.CHAIN && order != Order.CHAIN) {
      unfinalized.clear();
    }
    filterChangeSlot = newIsFiltered == isFiltered ? filterChangeSlot : clusterSlot;
    order = newOrder;
    isFiltered = newIsFiltered;
  }

  long nextSlot() {
    return nextSlot;
  }

  private boolean isSettled(long slot) {
    return slot >= firstCheckedSlot && slot < lowestSlot;
  }

  void add(long slot, Signature signature, long position) {
    note(slot + "/" + position);
    check(!isSettled(slot), () -> "a transaction of the settled slot " + slot);
    unfinalized
        .computeIfAbsent(slot, _ -> new ArrayList<>())
        .add(new Received(signature, position));
    check(order != Order.CHAIN || unfinalized.size() == 1, () -> "blocks are interleaved");
  }

  /// Discards the transactions of a slot, because the node has retracted its block.
  void discard(long slot) {
    note("dead " + slot);
    check(
        order != Order.CHAIN || (chain.blocks.containsKey(slot) && mayBeMissing.test(slot)),
        () -> "a finalized block is retracted, although the node has all of it");
    unfinalized.remove(slot);
  }

  /// Discards the batches of a slot that a change of parent voids.
  void discardBefore(long slot, long shredIndex) {
    note("void " + slot + " before " + shredIndex);
    unfinalized.getOrDefault(slot, new ArrayList<>()).removeIf(it -> it.position() < shredIndex);
  }

  void onGap(long firstSlot, long lastSlot) {
    note("gap " + firstSlot + "-" + lastSlot);
    for (long slot : chain.blocks.subMap(firstSlot, lastSlot + 1).keySet()) {
      check(
          slot < firstCheckedSlot || mayBeMissing.test(slot),
          () -> "the gap in slot " + slot + " was avoidable");
    }
    LongStream.rangeClosed(firstSlot, lastSlot).forEach(gapSlots::add);
  }

  /// Advances to `slot`, after checking that each earlier block was received or reported as a gap.
  void skipTo(long slot) {
    Optional<Long> missing = firstMissingSlot(slot);
    check(missing.isEmpty(), () -> "no block and no gap for slot " + missing.orElseThrow());
    nextSlot = Math.max(nextSlot, slot);
    lowestSlot = Math.max(lowestSlot, slot);
    unfinalized.headMap(slot).clear();
  }

  /// Checks that the consumer holds one of the slot's valid blocks.
  void onComplete(long slot) {
    note("complete " + slot);
    check(!isSettled(slot), () -> "a status of the settled slot " + slot);
    if (slot >= nextSlot && slot <= ScriptedChain.LAST_SLOT) {
      List<String> differences =
          Stream.of(chain.blocks.get(slot), chain.losingBlocks.get(slot))
              .filter(Objects::nonNull)
              .map(block -> difference(block).orElse(""))
              .toList();
      check(differences.contains(""), () -> "the complete slot " + slot + " " + differences);
    }
  }

  /// Checks that the consumer holds each block before `slot` that will be finalized, or has a gap
  /// in its place.
  void checkHoldsBlocksBefore(long slot) {
    for (ScriptedBlock block : chain.blocks.subMap(Math.min(nextSlot, slot), slot).values()) {
      check(
          gapSlots.contains(block.ref().slot()) || difference(block).isEmpty(),
          () -> "resuming at " + slot + " would lose slot " + block.ref().slot());
    }
  }

  void onFinalized(long slot) {
    note("finalized " + slot);
    check(slot >= lowestSlot, () -> "slot " + slot + " is finalized again or out of order");
    ScriptedBlock block = chain.blocks.get(slot);
    check(block != null, () -> "the skipped slot " + slot + " is finalized");
    if (block != null && slot >= nextSlot) {
      Optional<String> difference = difference(block);
      check(difference.isEmpty(), () -> "slot " + slot + " " + difference.orElseThrow());
      for (long earlier : unfinalized.subMap(nextSlot, slot).keySet()) {
        check(gapSlots.contains(earlier), () -> "slot " + earlier + " was never retracted");
      }
      skipTo(slot);
      nextSlot = slot + 1;
    }
    skipTo(slot + 1);
  }

  /// Describes how the transactions held for the block's slot differ from the block.
  private Optional<String> difference(ScriptedBlock block) {
    long slot = block.ref().slot();
    if (!block.isValid()) {
      return Optional.of("has no valid block");
    }
    List<Received> received = new ArrayList<>(unfinalized.getOrDefault(slot, List.of()));
    if (order == Order.ARRIVAL) {
      received.sort(Comparator.comparingLong(Received::position));
    }
    boolean hasMixedFilters = slot <= filterChangeSlot;
    boolean mayDefer = order != Order.CHAIN && (isFiltered || hasMixedFilters);
    var indexes = new BitSet();
    for (Received each : received) {
      int index = block.transactions().indexOf(each.signature());
      if (index < 0 || (order != Order.ARRIVAL && index != each.position())) {
        return Optional.of("has a wrong transaction at position " + each.position());
      }
      if (indexes.get(index)) {
        return Optional.of("has transaction " + index + " twice");
      }
      if (index < indexes.length()
          && !(mayDefer && Reference.of(each.signature()) == Reference.LOOKUP_TABLE)) {
        return Optional.of("has transaction " + index + " after a later one");
      }
      indexes.set(index);
    }
    for (int index = 0; index < block.transactions().size(); index++) {
      boolean isWatched = Reference.of(block.transactions().get(index)) != Reference.NONE;
      if ((isWatched || !hasMixedFilters) && indexes.get(index) != (isWatched || !isFiltered)) {
        return Optional.of(
            (indexes.get(index) ? "has the unmatched" : "lacks") + " transaction " + index);
      }
    }
    return Optional.empty();
  }

  /// For protocols without slot statuses: settles the blocks before `slot` of which the consumer
  /// holds every transaction. Such a consumer also keeps retracted transactions.
  void settleWithoutStatuses(long slot) {
    for (ScriptedBlock block : chain.blocks.subMap(Math.min(nextSlot, slot), slot).values()) {
      List<Signature> received =
          unfinalized.getOrDefault(block.ref().slot(), List.of()).stream()
              .map(Received::signature)
              .toList();
      if (!new HashSet<>(received).containsAll(block.transactions())) {
        return;
      }
      nextSlot = block.ref().slot() + 1;
    }
  }

  /// The first block before `slot` that the consumer has neither settled nor as a gap.
  Optional<Long> firstMissingSlot(long slot) {
    return chain.blocks.subMap(Math.min(nextSlot, slot), slot).keySet().stream()
        .filter(each -> !gapSlots.contains(each))
        .findFirst();
  }

  /// Describes the first block before `slot` that the consumer lacks.
  Optional<String> backlog(long slot) {
    return firstMissingSlot(slot).map(missing -> describe("no block and no gap for " + missing));
  }

  /// Records an event for the message of a failure.
  void note(String event) {
    recentEvents.add(event);
    if (recentEvents.size() > MAX_RECENT_EVENTS) {
      recentEvents.remove();
    }
  }

  void check(boolean condition, Supplier<String> violation) {
    if (!condition) {
      fail(describe(violation.get()));
    }
  }

  private String describe(String violation) {
    return name + ": " + violation + ", after " + recentEvents;
  }

  /// Returns the first signature of each transaction in a serialized entry batch.
  static List<Signature> signatures(byte[] batch) {
    List<Signature> signatures = new ArrayList<>();
    var reader = new EntryBatchReader();
    var _ = reader.wrap(batch, 0, batch.length);
    while (reader.nextEntry()) {
      while (reader.nextTransaction()) {
        TransactionView transaction = reader.transaction();
        signatures.add(Signature.of(transaction.bytes(), transaction.signatureOffset(0)));
      }
    }
    return signatures;
  }
}
