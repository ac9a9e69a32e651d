package org.vexor.localnet;

import java.util.ArrayList;
import java.util.List;
import org.vexor.localnet.chain.LeaderPools;
import org.vexor.solana.Hash;
import org.vexor.solana.transaction.Transaction;

/// Supplies a block's transactions: the clients', and transfers generated at a fixed rate unless
/// those are sent over QUIC. Not thread-safe.
final class TransactionSource {
  /// Client transactions per entry batch, which allows about 10,000 per second.
  private static final int MAX_CLIENT_TRANSACTIONS = 500;

  private final Transfers transfers;
  private final LeaderPools leaderPools;
  private final double perSlot;
  private double due;

  TransactionSource(Cluster cluster, LocalnetOptions options, LeaderPools leaderPools) {
    this.leaderPools = leaderPools;
    transfers = new Transfers(cluster.payers());
    perSlot = options.byQuic() ? 0 : options.transactionsPerSecond() * (options.slotNs() / 1e9);
  }

  /// Adds the transactions that are due to a block.
  ///
  /// @param batches the number of calls per block
  /// @return the transactions added
  List<Transaction> next(int leader, int batches, Hash recentBlockhash, BlockContent block) {
    List<Transaction> added = new ArrayList<>();
    due += perSlot / batches;
    while (transfers.count() < (long) due) {
      Transaction transfer = transfers.next(recentBlockhash);
      if (block.add(transfer)) {
        added.add(transfer);
      }
    }
    added.addAll(leaderPools.take(leader, MAX_CLIENT_TRANSACTIONS, block::add));
    return added;
  }
}
