package org.vexor.localnet;

import java.util.ArrayList;
import java.util.List;
import org.vexor.localnet.chain.Intake;
import org.vexor.solana.Hash;
import org.vexor.solana.transaction.Transaction;

/// Supplies a block's transactions: the clients', and transfers generated at a fixed rate unless
/// those are sent over QUIC. Not thread-safe.
final class Supply {
  /// Client transactions per entry batch, which allows about 10,000 per second.
  private static final int MOST_OF_CLIENTS = 500;

  private final Transfers transfers;
  private final Intake intake;
  private final double perSlot;
  private double due;

  Supply(Cluster cluster, LocalnetOptions options, Intake intake) {
    this.intake = intake;
    transfers = new Transfers(cluster.payers());
    perSlot = options.byQuic() ? 0 : options.transactionsPerSecond() * (options.slotNs() / 1e9);
  }

  /// Adds the transactions that are due to a block.
  ///
  /// @param batches the number of calls per block
  /// @return the transactions added
  List<Transaction> next(int leader, int pieces, Hash recentBlockhash, BlockContent into) {
    List<Transaction> taken = new ArrayList<>();
    due += perSlot / pieces;
    while (transfers.made() < (long) due) {
      Transaction transfer = transfers.next(recentBlockhash);
      if (into.add(transfer)) {
        taken.add(transfer);
      }
    }
    taken.addAll(intake.take(leader, MOST_OF_CLIENTS, into::add));
    return taken;
  }
}
