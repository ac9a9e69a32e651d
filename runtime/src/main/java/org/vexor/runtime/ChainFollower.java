package org.vexor.runtime;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.turbine.entries.ChainReader;
import org.vexor.turbine.entries.FutureSlotCheck;
import org.vexor.turbine.entries.StreamBlock;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.StoreContent;

/// The position of a [FinalizedTransactions] service in the ledger's finalized chain. Not
/// thread-safe, except where noted.
final class ChainFollower {
  /// The callbacks of the service.
  ///
  /// @param isCancelled whether no further callback may begin
  record Consumers(
      ObjLongConsumer<TransactionView> transactions,
      LongConsumer blockEnds,
      Consumer<ChainEntry.Gap> gaps,
      BooleanSupplier isCancelled) {}

  /// How long failed reads are retried.
  static final long READ_TIMEOUT_NS = TimeUnit.MINUTES.toNanos(1);

  private static final System.Logger LOG = System.getLogger(FinalizedTransactions.class.getName());

  private final StoreContent ledger;
  private final ChainReader reader;
  private final Consumers consumers;
  private final LongSupplier clockNs;
  private final LongSupplier clusterSlot;
  private final FutureSlotCheck startCheck;
  private final boolean hasNamedSlot;
  private final EntryBatchReader batchReader = new EntryBatchReader();
  private final AtomicLong nextSlot;

  /// The last slot that this run of the node has finalized.
  private volatile long finalizedSlot = -1;

  private long lastChainEndSlot = -1;
  private OptionalLong unreadableSinceNs = OptionalLong.empty();

  /// Creates a follower.
  ///
  /// @param firstSlot negative to begin with the first entry passed to [#onFinalized]
  /// @param clusterSlot supplies the cluster's current slot; called only after [#onFinalized]
  ChainFollower(
      StoreContent ledger,
      long firstSlot,
      Consumers consumers,
      LongSupplier clusterSlot,
      LongSupplier clockNs) {
    this.clusterSlot = clusterSlot;
    startCheck = new FutureSlotCheck(firstSlot);
    this.ledger = ledger;
    this.consumers = consumers;
    this.clockNs = clockNs;
    reader = new ChainReader(ledger, /* isAuthentic= */ _ -> false, clockNs);
    hasNamedSlot = firstSlot >= 0;
    nextSlot = new AtomicLong(firstSlot);
  }

  /// Records an entry that this run of the node has added to the chain. Thread-safe.
  void onFinalized(ChainEntry entry) {
    nextSlot.compareAndSet(-1, entry.firstSlot());
    finalizedSlot = entry.lastSlot();
  }

  /// Like [#deliverNext()], but does not wait for a block that cannot be finalized.
  ///
  /// @param finalityFailure supplies why the node cannot finalize blocks
  int deliverNext(Supplier<Optional<String>> finalityFailure) {
    int delivered = deliverNext();
    long slot = nextSlot.get();
    if (delivered == 0 && (slot < 0 || slot > Math.max(lastChainEndSlot, finalizedSlot))) {
      Optional<String> failure = finalityFailure.get();
      if (failure.isPresent()) {
        throw new IllegalStateException("cannot deliver finalized transactions: " + failure.get());
      }
    }
    return delivered;
  }

  /// Delivers the next block or gap, if there is one, and returns how many it delivered.
  int deliverNext() {
    long chainEndSlot = ledger.finality().last().map(ChainEntry::lastSlot).orElse(-1L);
    if (hasNamedSlot && chainEndSlot < lastChainEndSlot) {
      throw new IllegalStateException(
          ("cannot deliver finalized transactions from slot %d: the ledger was of another cluster;"
                  + " discard the checkpoint")
              .formatted(nextSlot.get()));
    }
    lastChainEndSlot = chainEndSlot;
    if (finalizedSlot >= 0) {
      startCheck
          .failure(Math.max(clusterSlot.getAsLong(), chainEndSlot), clockNs.getAsLong())
          .ifPresent(
              reason -> {
                throw new IllegalStateException("finalized transactions: " + reason);
              });
    }
    // A chain that is ahead of this run may be that of another cluster, and about to be replaced.
    if (!hasNamedSlot && chainEndSlot > finalizedSlot) {
      return 0;
    }
    long slot = nextSlot.get();
    try {
      boolean isDelivered = slot >= 0 && deliver(slot);
      unreadableSinceNs = OptionalLong.empty();
      return isDelivered ? 1 : 0;
    } catch (IOException e) {
      onReadFailure(slot, e);
      return 0;
    }
  }

  private void onReadFailure(long slot, IOException failure) {
    String message = "cannot read slot " + slot + " from the ledger: " + failure;
    if (unreadableSinceNs.isEmpty()) {
      unreadableSinceNs = OptionalLong.of(clockNs.getAsLong());
      LOG.log(Level.WARNING, message + "; retrying");
    } else if (clockNs.getAsLong() - unreadableSinceNs.getAsLong() >= READ_TIMEOUT_NS) {
      throw new UncheckedIOException(message, failure);
    }
  }

  private boolean deliver(long slot) throws IOException {
    ChainEntry entry = reader.entry(slot).orElse(null);
    if (entry == null) {
      return false;
    }
    if (slot < entry.firstSlot()) {
      entry = new ChainEntry.Gap(slot, entry.firstSlot() - 1, ChainEntry.Reason.NOT_STORED);
    }
    long lastSlot = entry.lastSlot();
    switch (entry) {
      case ChainEntry.Gap gap -> deliver(gap);
      case ChainEntry.Block(BlockRef block, long _) -> {
        switch (reader.read(block)) {
          case ChainReader.Result.Found found -> deliver(found);
          case ChainReader.Result.Absent _ -> {
            OptionalLong gapEnd = reader.gapEnd(block);
            if (gapEnd.isEmpty()) {
              return false;
            }
            lastSlot = gapEnd.getAsLong();
            deliver(new ChainEntry.Gap(block.slot(), lastSlot, ChainEntry.Reason.NOT_STORED));
          }
          case ChainReader.Result.Repairing _ -> {
            return false;
          }
        }
      }
    }
    nextSlot.set(lastSlot + 1);
    return true;
  }

  private void deliver(ChainReader.Result.Found stored) {
    StreamBlock block = StreamBlock.of(stored).orElse(null);
    if (block == null || block.isUnreadable()) {
      deliver(new ChainEntry.Gap(stored.slot(), stored.slot(), ChainEntry.Reason.UNREADABLE));
      return;
    }
    for (StreamBlock.Batch batch : block.batches()) {
      var _ = batchReader.wrap(batch.bytes(), 0, batch.bytes().length);
      while (batchReader.nextEntry()) {
        while (batchReader.nextTransaction()) {
          if (!mayDeliver(stored.slot())) {
            return;
          }
          consumers.transactions().accept(batchReader.transaction(), stored.slot());
        }
      }
    }
    if (mayDeliver(stored.slot())) {
      consumers.blockEnds().accept(stored.slot());
    }
  }

  private void deliver(ChainEntry.Gap gap) {
    if (mayDeliver(gap.firstSlot())) {
      consumers.gaps().accept(gap);
    }
  }

  /// An interrupt may have cut the previous callback short, so nothing may follow it.
  private boolean mayDeliver(long slot) {
    // Read first, because cancellation precedes its interrupt.
    boolean isInterrupted = Thread.currentThread().isInterrupted();
    if (consumers.isCancelled().getAsBoolean()) {
      return false;
    }
    if (isInterrupted) {
      throw new IllegalStateException(
          "interrupted while delivering slot " + slot + "; restart from the last checkpoint");
    }
    return true;
  }
}
