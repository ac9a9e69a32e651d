package org.vexor.runtime;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.supervisor.Worker;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.turbine.block.Deshredder;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.StoreContent;

/// A service that delivers every finalized transaction once, in order, from the node's start on. It
/// reads the ledger on its own thread, so a slow consumer does not affect reception. An exception
/// from a consumer fails the node.
public final class FinalizedTransactions implements Service {
  private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(20);

  private final ObjLongConsumer<TransactionView> transactions;
  private final Consumer<ChainEntry.Gap> gaps;
  private final ShredView view = new ShredView();
  private final Deshredder deshredder = new Deshredder();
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
      batches(ledger, slot)
          .ifPresentOrElse(
              all -> all.forEach(batch -> deliver(batch, slot)),
              () -> gaps.accept(new ChainEntry.Gap(slot, slot, ChainEntry.Reason.NOT_STORED)));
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

  /// The entry batches that count; empty unless the whole block is stored.
  private Optional<List<byte[]>> batches(StoreContent ledger, long slot) {
    Map<Integer, byte[]> shreds = new HashMap<>();
    try {
      for (byte[] shred : ledger.standing(slot)) {
        if (view.parse(shred, 0, shred.length) == ShredRefusal.NONE && view.isData()) {
          shreds.put(view.index(), shred);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read slot " + slot + " from the ledger", e);
    }
    List<byte[]> batches = new ArrayList<>();
    deshredder.clear();
    for (byte[] shred = shreds.get(0); shred != null; shred = shreds.get(view.index() + 1)) {
      var _ = view.parse(shred, 0, shred.length);
      boolean _ = deshredder.add(shred, 0);
      if (view.isDataComplete()) {
        byte[] batch = Arrays.copyOf(deshredder.bytes(), deshredder.length());
        deshredder.clear();
        var _ = reader.wrap(batch, 0, batch.length);
        if (!reader.isBlockMarker()) {
          batches.add(batch);
        } else if (BlockComponent.readMarker(batch, 0, batch.length)
            instanceof BlockComponent.UpdateParent) {
          batches.clear();
        }
      }
      if (view.isLastInSlot()) {
        return Optional.of(batches);
      }
    }
    return Optional.empty();
  }
}
