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

/// A service that delivers every finalized transaction once, in order, from the node's start on. It
/// reads the ledger on its own thread, so a slow consumer does not affect reception. An exception
/// from a consumer fails the node.
public final class FinalizedTransactions implements Service {
  private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(20);

  private final ObjLongConsumer<TransactionView> transactions;
  private final Consumer<ChainEntry.Gap> gaps;
  private final EntryBatchReader reader = new EntryBatchReader();
  private final AtomicLong nextSlot = new AtomicLong(-1);
  private volatile long finalizedSlot = -1;

  /// @param transactions receives each transaction, valid until it returns, and its slot
  /// @param gaps receives the slot ranges whose transactions are missing, in order with them
  public FinalizedTransactions(
      ObjLongConsumer<TransactionView> transactions, Consumer<ChainEntry.Gap> gaps) {
    this.transactions = transactions;
    this.gaps = gaps;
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
    if (next < 0 || entry == null || entry.lastSlot() > finalizedSlot) {
      return 0;
    }
    if (next < entry.firstSlot()) {
      entry = new ChainEntry.Gap(next, entry.firstSlot() - 1, ChainEntry.Reason.OVERLOADED);
    }
    long slot = entry.lastSlot();
    if (entry instanceof ChainEntry.Gap gap) {
      gaps.accept(gap);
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
