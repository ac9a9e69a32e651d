package org.vexor.localnet;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;
import org.agrona.collections.LongArrayList;
import org.vexor.solana.Epochs;

/// Combines the events of leaders and receivers into slot reports, in slot order. Only [#accept] is
/// thread-safe.
final class SlotTracker {
  /// How long an incomplete slot may delay the reports of later ones.
  private static final long SLOT_TIMEOUT_NS = 2_000_000_000L;

  /// How many slots of history are kept.
  private static final long RETAINED_SLOTS = 4_096;

  private final int nodes;
  private final boolean tracksFinality;
  private final LongSupplier clockNs;
  private final LocalnetListener listener;
  private final Queue<SlotEvent> inbox = new ConcurrentLinkedQueue<>();
  private final TreeMap<Long, SlotRecord> open = new TreeMap<>();
  private final Map<Long, SlotRecord> incomplete = new TreeMap<>();
  private final long[] transactionsByNode;
  private final LongArrayList completeNs = new LongArrayList();
  private final LongArrayList finalNs = new LongArrayList();
  private final List<SlotEvent.Finalized> deferredFinalizations = new ArrayList<>();
  private final SkipExplainer passedOver;
  private final TreeSet<Long> skippedByVote = new TreeSet<>();

  /// Slots that have been reported for good. A late event must not reopen one: it would never be
  /// decided, and would block all later reports.
  private final TreeSet<Long> reported = new TreeSet<>();

  private long highestFinalized;
  private long produced;
  private long skipped;
  private long good;
  private long recovered;
  private long transactions;
  private long votes;

  /// Explains why a slot was skipped by consensus.
  interface SkipExplainer {
    int leaderOf(long slot);

    String reason(long slot, boolean isProduced);

    /// Returns the bit set of nodes that are down or in the minority of a partition.
    default long unavailable() {
      return 0;
    }
  }

  /// @param tracksFinality whether slots are finalized individually, as with Alpenglow
  SlotTracker(
      int nodes,
      boolean tracksFinality,
      LongSupplier clockNs,
      LocalnetListener listener,
      SkipExplainer passedOver) {
    this.nodes = nodes;
    this.tracksFinality = tracksFinality;
    this.passedOver = passedOver;
    this.clockNs = clockNs;
    this.listener = listener;
    transactionsByNode = new long[nodes];
  }

  /// Queues an event. Thread-safe.
  void accept(SlotEvent event) {
    inbox.add(event);
  }

  /// Processes queued events and reports the slots that are decided.
  ///
  /// @return the number of events processed
  int doWork() {
    int work = 0;
    for (SlotEvent event = inbox.poll(); event != null; event = inbox.poll()) {
      apply(event);
      work++;
    }
    if (!deferredFinalizations.isEmpty()) {
      List<SlotEvent.Finalized> retries = List.copyOf(deferredFinalizations);
      deferredFinalizations.clear();
      retries.forEach(this::onFinalized);
    }
    long unavailable = passedOver.unavailable();
    open.values().forEach(slot -> slot.exclude(unavailable));
    long nowNs = clockNs.getAsLong();
    while (!open.isEmpty() && open.firstEntry().getValue().isDecided(nowNs, SLOT_TIMEOUT_NS)) {
      report(open.pollFirstEntry().getValue());
    }
    return work;
  }

  private void apply(SlotEvent event) {
    if (event instanceof SlotEvent.Finalized finalized) {
      onFinalized(finalized);
    } else if (open.containsKey(event.slot()) || !reported.contains(event.slot())) {
      record(event.slot()).apply(event);
    }
  }

  private SlotRecord record(long slot) {
    SlotRecord late = incomplete.get(slot);
    return late != null
        ? late
        : open.computeIfAbsent(slot, s -> new SlotRecord(s, nodes, tracksFinality));
  }

  /// Finalizes a block and its ancestors on one node, and marks the slots between them as skipped.
  private void onFinalized(SlotEvent.Finalized finalized) {
    long slot = finalized.slot();
    highestFinalized = Math.max(highestFinalized, slot);
    while (slot > 0 && (open.containsKey(slot) || incomplete.containsKey(slot))) {
      SlotRecord record = record(slot);
      if (!record.isProduced()) {
        // The Produced event has not arrived yet; retry later.
        deferredFinalizations.add(
            new SlotEvent.Finalized(slot, finalized.node(), finalized.atNs(), finalized.isFast()));
        return;
      }
      if (record.isFinalOn(finalized.node())) {
        return;
      }
      record.apply(finalized);
      for (long between = record.parent() + 1; between < slot; between++) {
        if (skippedByVote.add(between)) {
          record(between).passOver();
          Optional.ofNullable(incomplete.remove(between)).ifPresent(this::report);
        }
      }
      slot = record.parent();
    }
    skippedByVote.headSet(finalized.slot() - RETAINED_SLOTS).clear();
  }

  private void report(SlotRecord slot) {
    reported.add(slot.slot());
    reported.headSet(slot.slot() - RETAINED_SLOTS).clear();
    OptionalLong lateNs = slot.skippedByNs();
    if (lateNs.isPresent()) {
      skipped++;
      listener.skipped(slot.slot(), slot.leader(), lateNs.getAsLong());
      return;
    }
    if (slot.isPassedOver()) {
      skipped++;
      listener.passedOver(
          slot.slot(),
          passedOver.leaderOf(slot.slot()),
          passedOver.reason(slot.slot(), slot.isProduced()));
      return;
    }

    SlotReport report = slot.report();
    if (report.isGood()) {
      addToTotals(slot, report);
    } else {
      reported.remove(slot.slot());
      incomplete.put(slot.slot(), slot);
    }
    listener.slot(report);
  }

  private void addToTotals(SlotRecord slot, SlotReport report) {
    produced++;
    transactions += slot.transactions();
    votes += slot.votes();
    recovered += report.recovered();
    for (int node = 0; node < nodes; node++) {
      if (slot.hasOn(node)) {
        transactionsByNode[node] += slot.transactions();
      }
    }
    if (report.isGood()) {
      good++;
      completeNs.addLong(report.completeNs());
      report.finality().ifPresent(finality -> finalNs.addLong(finality.medianNs()));
    }
  }

  /// Returns whether a block within the last window is complete everywhere but finalized nowhere.
  /// Votes have skipped it, and the run ended before a later block could show that. More than a
  /// window of such slots is a standstill.
  private boolean isSkippedAtEndOfRun(SlotRecord slot) {
    SlotReport report = slot.report();
    return tracksFinality
        && highestFinalized > 0
        && slot.slot() > highestFinalized
        && slot.slot() - highestFinalized <= Epochs.LEADER_WINDOW_SLOTS
        && report.completeOn() == report.nodes()
        && report.finality().map(SlotFinality::finalOn).orElse(0) == 0;
  }

  /// Returns whether every known slot is complete on all nodes.
  boolean isSettled() {
    return inbox.isEmpty()
        && open.isEmpty()
        && incomplete.values().stream().allMatch(slot -> slot.report().isGood());
  }

  /// Reports the remaining slots and returns the summary.
  LocalnetSummary finish(ShredTotals shreds, Optional<TransactionTotals> client) {
    doWork();
    while (!open.isEmpty()) {
      SlotRecord slot = open.pollFirstEntry().getValue();
      if (slot.isKnown()) {
        report(slot);
      }
    }
    List<SlotReport> bad = new ArrayList<>();
    for (SlotRecord slot : incomplete.values()) {
      if (isSkippedAtEndOfRun(slot)) {
        slot.passOver();
        report(slot);
        continue;
      }
      SlotReport report = slot.report();
      addToTotals(slot, report);
      if (!report.isGood()) {
        bad.add(report);
      }
    }
    incomplete.clear();
    List<Long> onNodes = new ArrayList<>();
    for (long count : transactionsByNode) {
      onNodes.add(count);
    }
    long[] sorted = completeNs.toLongArray();
    Arrays.sort(sorted);
    long[] finals = finalNs.toLongArray();
    Arrays.sort(finals);
    return new LocalnetSummary(
        nodes,
        produced,
        skipped,
        good,
        bad,
        recovered,
        transactions,
        votes,
        onNodes,
        sorted.length == 0 ? 0 : sorted[sorted.length / 2],
        sorted.length == 0 ? 0 : sorted[sorted.length - 1],
        shreds,
        client,
        finals.length == 0
            ? Optional.empty()
            : Optional.of(
                new LocalnetSummary.Finality(
                    finals.length, finals[finals.length / 2], finals[finals.length - 1])));
  }
}
