package org.vexor.runtime;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.supervisor.Worker;
import org.vexor.solana.Hash;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.turbine.entries.EntryListener;
import org.vexor.turbine.entries.StoredEntries;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.StoreContent;

/// A service that delivers every finalized transaction once, in order, or a gap in its place. It
/// reads the ledger and calls all consumers on its own thread, so a slow consumer does not affect
/// reception. An exception from a consumer fails the node. An instance serves one node.
///
/// By default, delivery begins with the first block that this run of the node finalizes. To miss
/// nothing across restarts, save a checkpoint in [#onBlockEnd] and resume with [#fromSlot].
public final class FinalizedTransactions implements Service {
  private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(20);

  private final ObjLongConsumer<TransactionView> transactions;
  private final Consumer<ChainEntry.Gap> gaps;
  private final LongConsumer blockEnds;
  private final long firstSlot;
  private final EntryBatchReader reader = new EntryBatchReader();
  private final AtomicLong nextSlot;
  private volatile long finalizedSlot = -1;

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
    nextSlot = new AtomicLong(firstSlot);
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
    node.subscribe()
        .chain(
            entry -> {
              nextSlot.compareAndSet(-1, entry.firstSlot());
              finalizedSlot = entry.lastSlot();
            });
    node.supervisor()
        .add(
            Worker.parking(
                    Worker.agent("transactions", () -> deliverNext(ledger)),
                    () -> LockSupport.parkNanos(POLL_NS))
                .with(Worker.Policy.CRITICAL));
  }

  private int deliverNext(StoreContent ledger) {
    long next = nextSlot.get();
    ChainEntry entry = ledger.finality().from(next).orElse(null);
    if (next < 0 || entry == null || (firstSlot < 0 && entry.lastSlot() > finalizedSlot)) {
      return 0;
    }
    if (next < entry.firstSlot()) {
      entry = new ChainEntry.Gap(next, entry.firstSlot() - 1, ChainEntry.Reason.NOT_STORED);
    }
    long slot = entry.lastSlot();
    if (entry instanceof ChainEntry.Gap gap) {
      gaps.accept(new ChainEntry.Gap(next, slot, gap.reason()));
    } else {
      deliverBlock(ledger, slot);
    }
    nextSlot.set(slot + 1);
    return 1;
  }

  private void deliver(byte[] batch, long slot) {
    var _ = reader.wrap(batch, 0, batch.length);
    while (reader.nextEntry()) {
      while (reader.nextTransaction()) {
        transactions.accept(reader.transaction(), slot);
      }
    }
  }

  private void deliverBlock(StoreContent ledger, long slot) {
    var block = new Batches();
    boolean isStored;
    try {
      isStored = StoredEntries.read(ledger, slot, block);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read slot " + slot + " from the ledger", e);
    }
    if (!isStored) {
      gaps.accept(new ChainEntry.Gap(slot, slot, ChainEntry.Reason.NOT_STORED));
    } else if (block.isUnreadable) {
      gaps.accept(new ChainEntry.Gap(slot, slot, ChainEntry.Reason.UNREADABLE));
    } else {
      block.batches.forEach(batch -> deliver(batch, slot));
      blockEnds.accept(slot);
    }
  }

  /// Collects the entry batches of a stored block, except those that an UpdateParent marker
  /// discards.
  private static final class Batches implements EntryListener {
    final List<byte[]> batches = new ArrayList<>();
    boolean isUnreadable;

    @Override
    public void entries(long slot, int firstIndex, int lastIndex, byte[] bytes, int length) {
      batches.add(Arrays.copyOf(bytes, length));
    }

    @Override
    public void marker(long slot, int firstIndex, int lastIndex, BlockComponent component) {
      isUnreadable |= component instanceof BlockComponent.Refused;
    }

    @Override
    public void voided(long slot, int beforeIndex) {
      batches.clear();
      isUnreadable = false;
    }

    @Override
    public void finished(long slot, Optional<Hash> blockId) {}

    @Override
    public void abandoned(long slot) {}
  }
}
