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
  private static final long PATIENCE_NS = 2_000_000_000L;

  /// How many slots of history are kept.
  private static final long REMEMBERED_SLOTS = 4_096;

  private final int nodes;
  private final boolean getsFinal;
  private final LongSupplier clockNs;
  private final LocalnetListener listener;
  private final Queue<SlotEvent> inbox = new ConcurrentLinkedQueue<>();
  private final TreeMap<Long, SlotRecord> open = new TreeMap<>();
  private final Map<Long, SlotRecord> incomplete = new TreeMap<>();
  private final long[] found;
  private final LongArrayList completeNs = new LongArrayList();
  private final LongArrayList finalNs = new LongArrayList();
  private final List<SlotEvent.Finalized> early = new ArrayList<>();
  private final PassedOver passedOver;
  private final TreeSet<Long> passed = new TreeSet<>();

  /// Slots that have been reported for good. A late event must not reopen one: it would never be
  /// decided, and would block all later reports.
  private final TreeSet<Long> over = new TreeSet<>();

  private long newestFinal;
  private long made;
  private long skipped;
  private long good;
  private long recovered;
  private long transactions;
  private long votes;

  /// Explains why a slot was skipped by consensus.
  interface PassedOver {
    int leaderOf(long slot);

    String why(long slot, boolean isMade);

    /// Returns the bit set of nodes that are down or in the minority of a partition.
    default long unavailable() {
      return 0;
    }
  }

  /// @param tracksFinality whether slots are finalized individually, as with Alpenglow
  SlotTracker(
      int nodes,
      boolean getsFinal,
      LongSupplier clockNs,
      LocalnetListener listener,
      PassedOver passedOver) {
    this.nodes = nodes;
    this.getsFinal = getsFinal;
    this.passedOver = passedOver;
    this.clockNs = clockNs;
    this.listener = listener;
    found = new long[nodes];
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
      take(event);
      work++;
    }
    if (!early.isEmpty()) {
      List<SlotEvent.Finalized> again = List.copyOf(early);
      early.clear();
      again.forEach(this::becameFinal);
    }
    long unavailable = passedOver.unavailable();
    open.values().forEach(slot -> slot.excuse(unavailable));
    long nowNs = clockNs.getAsLong();
    while (!open.isEmpty() && open.firstEntry().getValue().isDecided(nowNs, PATIENCE_NS)) {
      report(open.pollFirstEntry().getValue());
    }
    return work;
  }

  private void take(SlotEvent event) {
    if (event instanceof SlotEvent.Finalized known) {
      becameFinal(known);
    } else if (open.containsKey(event.slot()) || !over.contains(event.slot())) {
      record(event.slot()).take(event);
    }
  }

  private SlotRecord record(long slot) {
    SlotRecord late = incomplete.get(slot);
    return late != null
        ? late
        : open.computeIfAbsent(slot, s -> new SlotRecord(s, nodes, getsFinal));
  }

  /// Finalizes a block and its ancestors on one node, and marks the slots between them as skipped.
  private void becameFinal(SlotEvent.Finalized known) {
    long slot = known.slot();
    newestFinal = Math.max(newestFinal, slot);
    while (slot > 0 && (open.containsKey(slot) || incomplete.containsKey(slot))) {
      SlotRecord record = record(slot);
      if (!record.isMade()) {
        // The Produced event has not arrived yet; retry later.
        early.add(new SlotEvent.Finalized(slot, known.node(), known.atNs(), known.isFast()));
        return;
      }
      if (record.isFinalOn(known.node())) {
        return;
      }
      record.take(known);
      for (long between = record.parent() + 1; between < slot; between++) {
        if (passed.add(between)) {
          record(between).passOver();
          Optional.ofNullable(incomplete.remove(between)).ifPresent(this::report);
        }
      }
      slot = record.parent();
    }
    passed.headSet(known.slot() - REMEMBERED_SLOTS).clear();
  }

  private void report(SlotRecord slot) {
    over.add(slot.slot());
    over.headSet(slot.slot() - REMEMBERED_SLOTS).clear();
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
          passedOver.why(slot.slot(), slot.isMade()));
      return;
    }

    SlotReport report = slot.report();
    if (report.isGood()) {
      settle(slot, report);
    } else {
      over.remove(slot.slot());
      incomplete.put(slot.slot(), slot);
    }
    listener.slot(report);
  }

  private void settle(SlotRecord slot, SlotReport report) {
    made++;
    transactions += slot.transactions();
    votes += slot.votes();
    recovered += report.recovered();
    for (int node = 0; node < nodes; node++) {
      if (slot.hasOn(node)) {
        found[node] += slot.transactions();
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
  private boolean isOpenAtTheEnd(SlotRecord slot) {
    SlotReport report = slot.report();
    return getsFinal
        && newestFinal > 0
        && slot.slot() > newestFinal
        && slot.slot() - newestFinal <= Epochs.LEADER_WINDOW_SLOTS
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
  LocalnetSummary finish(ShredAccount shreds, Optional<ClientAccount> client) {
    doWork();
    while (!open.isEmpty()) {
      SlotRecord slot = open.pollFirstEntry().getValue();
      if (slot.isKnown()) {
        report(slot);
      }
    }
    List<SlotReport> bad = new ArrayList<>();
    for (SlotRecord slot : incomplete.values()) {
      if (isOpenAtTheEnd(slot)) {
        slot.passOver();
        report(slot);
        continue;
      }
      SlotReport report = slot.report();
      settle(slot, report);
      if (!report.isGood()) {
        bad.add(report);
      }
    }
    incomplete.clear();
    List<Long> onNodes = new ArrayList<>();
    for (long count : found) {
      onNodes.add(count);
    }
    long[] sorted = completeNs.toLongArray();
    Arrays.sort(sorted);
    long[] finals = finalNs.toLongArray();
    Arrays.sort(finals);
    return new LocalnetSummary(
        nodes,
        made,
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
