package org.vexor.serve.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.vexor.solana.Signature;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.turbine.store.ChainEntry;

/// The data that one consumer has received. When a slot is finalized, this class checks that the
/// consumer has exactly those transactions of the block that match its filter, and that every
/// earlier block that it missed was reported as a gap.
final class ReceivedData {
  private final String consumerName;
  private final ScriptedChain chain;
  private final boolean isFiltered;
  private final Consumer<ChainEntry.Gap> checkUnavoidable;
  private final Map<Long, List<Signature>> transactionsBySlot = new HashMap<>();
  private final Set<Long> gapSlots = new HashSet<>();

  /// The first slot that the consumer has neither received as finalized nor skipped.
  private long nextSlot = ScriptedChain.FIRST_SLOT;

  /// Creates an empty record for one consumer.
  ///
  /// @param isFiltered whether the consumer receives only the transactions that use
  ///   [ScriptedChain#WATCHED]
  /// @param checkUnavoidable fails the test for a gap that the node could have avoided
  ReceivedData(
      String consumerName,
      ScriptedChain chain,
      boolean isFiltered,
      Consumer<ChainEntry.Gap> checkUnavoidable) {
    this.consumerName = consumerName;
    this.chain = chain;
    this.isFiltered = isFiltered;
    this.checkUnavoidable = checkUnavoidable;
  }

  /// Resets this record for a new connection, which must deliver the slots from `slot` on.
  void onConnected(long slot) {
    transactionsBySlot.clear();
    nextSlot = slot;
  }

  long nextSlot() {
    return nextSlot;
  }

  void add(long slot, Signature transaction) {
    transactionsBySlot.computeIfAbsent(slot, _ -> new ArrayList<>()).add(transaction);
  }

  /// Discards the transactions received for a slot, because the node has retracted its block.
  void discard(long slot) {
    transactionsBySlot.remove(slot);
  }

  void onGap(long firstSlot, long lastSlot) {
    checkUnavoidable.accept(new ChainEntry.Gap(firstSlot, lastSlot, ChainEntry.Reason.UNAVAILABLE));
    LongStream.rangeClosed(firstSlot, lastSlot).forEach(gapSlots::add);
  }

  /// Advances to `slot`, after checking that each earlier block was received or reported as a gap.
  void skipTo(long slot) {
    checkNoUnreportedGapBefore(slot);
    nextSlot = Math.max(nextSlot, slot);
  }

  void onFinalized(long slot) {
    List<Signature> received =
        Objects.requireNonNullElse(transactionsBySlot.remove(slot), List.of());
    if (slot < nextSlot) {
      return;
    }
    ScriptedChain.Block block = chain.blocks.get(slot);
    assertTrue(
        block != null && block.isReadable(),
        () -> consumerName + ": finalized slot " + slot + " has no readable block");
    assertEquals(
        sorted(isFiltered ? block.watched() : block.transactions()),
        sorted(received),
        () -> consumerName + ": wrong transactions in slot " + slot);
    checkNoUnreportedGapBefore(slot);
    nextSlot = slot + 1;
  }

  private static List<String> sorted(List<Signature> signatures) {
    return signatures.stream().map(Signature::toString).sorted().toList();
  }

  void checkNoUnreportedGapBefore(long slot) {
    for (long missedSlot : chain.blocks.subMap(Math.min(nextSlot, slot), slot).keySet()) {
      assertTrue(
          gapSlots.contains(missedSlot),
          () -> consumerName + ": no block and no gap for slot " + missedSlot);
    }
  }

  /// Checks that every transaction from [#nextSlot] up to, but excluding, `slot` was received. This
  /// check is for protocols that have no slot statuses.
  void checkAllTransactionsReceivedBefore(long slot) {
    for (var block : chain.blocks.subMap(Math.min(nextSlot, slot), slot).values()) {
      assertTrue(
          transactionsBySlot
              .getOrDefault(block.ref().slot(), List.of())
              .containsAll(block.transactions()),
          () -> consumerName + ": missing transactions in slot " + block.ref().slot());
    }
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
