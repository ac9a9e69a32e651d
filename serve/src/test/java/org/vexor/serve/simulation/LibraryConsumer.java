package org.vexor.serve.simulation;

import java.util.Optional;
import org.vexor.runtime.FinalizedTransactions;
import org.vexor.runtime.Service;
import org.vexor.solana.Signature;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.turbine.store.ChainEntry;

/// An application of [FinalizedTransactions] that commits at the end of each block, and resumes
/// from there when the node restarts.
final class LibraryConsumer {
  private final ReceivedData data;
  private int transactionCount;

  LibraryConsumer(NodeObserver node) {
    data =
        new ReceivedData(
            "FinalizedTransactions",
            node.chain,
            ReceivedData.Order.CHAIN,
            false,
            node::mayLackFinalized);
  }

  /// Returns the service for the node's next start.
  Service resume() {
    data.resumeAt(data.nextSlot());
    transactionCount = 0;
    return new FinalizedTransactions(this::onTransaction, this::onGap)
        .fromSlot(data.nextSlot())
        .onBlockEnd(this::onBlockEnd);
  }

  private void onTransaction(TransactionView transaction, long slot) {
    data.add(
        slot,
        Signature.of(transaction.bytes(), transaction.signatureOffset(0)),
        transactionCount++);
  }

  private void onBlockEnd(long slot) {
    data.onFinalized(slot);
    transactionCount = 0;
  }

  private void onGap(ChainEntry.Gap gap) {
    data.onGap(gap.firstSlot(), gap.lastSlot());
    data.check(
        transactionCount == 0 && gap.firstSlot() >= data.nextSlot(),
        () -> "the gap overlaps delivered data");
    data.skipTo(gap.lastSlot() + 1);
  }

  /// See [SimulatedClient#backlog].
  Optional<String> backlog(long slot) {
    return data.backlog(slot);
  }
}
