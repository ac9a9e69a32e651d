package org.vexor.runtime;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import org.apiguardian.api.API;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.supervisor.Worker;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.StoreContent;

/// A service that delivers every finalized transaction once, in order, or a gap in its place. It
/// reads the ledger and calls all consumers on its own thread, so a slow consumer does not affect
/// reception. An exception from a consumer fails the node.
///
/// By default, delivery begins with the first block that this run of the node finalizes. To miss
/// nothing across restarts, save a checkpoint in [#onBlockEnd] and resume with [#fromSlot].
/// [VexorNode#close] waits 3 s for the current block, and then interrupts the consumer. An
/// interrupted block gets no further callback, not even `onBlockEnd`, and so repeats after a
/// restart.
///
/// Delivery waits for the repair of a damaged block, and retries after a read error. The node fails
/// if the ledger stays unreadable for a minute, or if a slot named with [#fromSlot] is from before
/// a cluster reset: the ledger is replaced, or that slot stays over 512 slots ahead of the cluster.
/// After the stored blocks, it also fails if it cannot finalize those that it receives: on a Tower
/// cluster, or after 30 s of blocks without a verified certificate.
@API(status = API.Status.STABLE)
public final class FinalizedTransactions implements Service {
  private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(20);

  private final ObjLongConsumer<TransactionView> transactions;
  private final Consumer<ChainEntry.Gap> gaps;
  private final LongConsumer blockEnds;
  private final long firstSlot;

  /// @param transactions receives each transaction, valid until it returns, and its slot
  /// @param gaps receives the slot ranges whose transactions are missing, in order with them
  public FinalizedTransactions(
      ObjLongConsumer<TransactionView> transactions, Consumer<ChainEntry.Gap> gaps) {
    this(transactions, gaps, _ -> {}, -1);
  }

  private FinalizedTransactions(
      ObjLongConsumer<TransactionView> transactions,
      Consumer<ChainEntry.Gap> gaps,
      LongConsumer blockEnds,
      long firstSlot) {
    this.transactions = transactions;
    this.gaps = gaps;
    this.blockEnds = blockEnds;
    this.firstSlot = firstSlot;
  }

  /// Returns a copy that delivers from `slot` on, beginning with the blocks in the ledger. Slots
  /// that the ledger lacks are reported as a gap, which never begins before `slot`.
  ///
  /// @param slot the slot after the last block or gap that the consumer has processed
  /// @throws IllegalArgumentException if `slot` is negative
  public FinalizedTransactions fromSlot(long slot) {
    if (slot < 0) {
      throw new IllegalArgumentException("the first slot must not be negative: " + slot);
    }
    return new FinalizedTransactions(transactions, gaps, blockEnds, slot);
  }

  /// Returns a copy that passes the slot of each block to `callback` after the block's last
  /// transaction, also if the block has no transactions. It is not called for a gap.
  public FinalizedTransactions onBlockEnd(LongConsumer callback) {
    return new FinalizedTransactions(transactions, gaps, callback, firstSlot);
  }

  @Override
  public void prepare(NodeContext node) throws ConfigException {
    StoreContent ledger =
        node.ledger()
            .orElseThrow(
                () ->
                    new ConfigException(
                        "FinalizedTransactions needs a ledger: set NodeConfig.Builder.ledger"))
            .content();
    var follower =
        new ChainFollower(
            ledger,
            firstSlot,
            new ChainFollower.Consumers(
                transactions,
                blockEnds,
                gaps,
                () -> node.supervisor().hasInterrupted() || node.subscriptions().isClosed),
            () -> node.receiver().newestSlot(),
            node.environment()::nanoTime);
    node.subscriptions().chain(follower::onFinalized);
    node.supervisor()
        .add(
            Worker.parking(
                    Worker.agent("transactions", () -> follower.deliverNext(node::finalityFailure)),
                    () -> LockSupport.parkNanos(POLL_NS))
                .with(Worker.Policy.CRITICAL));
  }
}
