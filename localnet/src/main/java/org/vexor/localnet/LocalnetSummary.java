package org.vexor.localnet;

import java.util.List;
import java.util.Optional;

/// The results of a run.
///
/// @param nodes the number of validators
/// @param slots slots with a produced block
/// @param skipped slots skipped by a late leader or by vote
/// @param completeSlots slots for which [SlotReport#isGood] holds
/// @param incomplete the reports of the other produced slots
/// @param recovered shreds recovered by erasure coding, over all nodes
/// @param transactionsSent transactions that leaders included in blocks
/// @param votes the vote transactions among them
/// @param transactionsFound how many of them each node has, by node index, including its own blocks
/// @param medianCompleteNs the median time from a good slot's first shred to its completion on the
///   last node
/// @param longestCompleteNs the maximum of that time
/// @param shreds the shred counters
/// @param client the outcomes of transactions sent over QUIC
/// @param finality the finality latency of the good slots; empty with Tower, or if none was
///   finalized
public record LocalnetSummary(
    int nodes,
    long slots,
    long skipped,
    long completeSlots,
    List<SlotReport> incomplete,
    long recovered,
    long transactionsSent,
    long votes,
    List<Long> transactionsFound,
    long medianCompleteNs,
    long longestCompleteNs,
    ShredTotals shreds,
    Optional<TransactionTotals> client,
    Optional<Finality> finality) {
  /// The finality latency, from a slot's first shred until half the nodes have finalized it.
  ///
  /// @param slots the number of finalized slots
  public record Finality(long slots, long medianNs, long longestNs) {}

  public LocalnetSummary {
    incomplete = List.copyOf(incomplete);
    transactionsFound = List.copyOf(transactionsFound);
  }

  /// Returns whether every node has every transaction.
  public boolean hasAllTransactions() {
    return transactionsFound.stream().allMatch(found -> found == transactionsSent);
  }

  /// Returns whether the run succeeded: at least one block was produced, each is complete and
  /// identical on all nodes, and the shred counters reconcile.
  public boolean isGood() {
    return slots > 0 && completeSlots == slots && shreds.closes();
  }
}
