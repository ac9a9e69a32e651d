package org.vexor.serve.stream.history;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.vexor.base.BoundedMaps;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.turbine.entries.ChainReader;
import org.vexor.turbine.entries.EntryStream;
import org.vexor.turbine.entries.StreamBlock;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.StoreContent;

/// The streams' access to the ledger. All reads go through one [ChainReader] and run on other
/// threads, so that the stream thread does not block. There are two kinds:
///
/// - Consumers that replay or have fallen behind read through [LedgerReads].
/// - A *refill* reads the shreds of a block after the live stream has dropped some of them.
public final class StoredBlocks implements EntryStream.Store {
  private record Refill(
      long slot, Optional<BlockRef> block, CompletableFuture<List<byte[]>> shreds) {}

  /// The number of timer ticks ([EventDispatcher#TICK_MS] milliseconds each) that the ledger may
  /// take to store a block that has arrived.
  static final int LAG_TICKS = 2_000 / EventDispatcher.TICK_MS;

  private static final int MAX_REFILL_FAILURES = 8_192;
  private static final System.Logger LOG = System.getLogger(StoredBlocks.class.getName());

  final LedgerReads consumerReads;
  private final StoreContent ledger;
  private final ChainReader reader;
  private volatile long lastSlotAtStart;
  private final AtomicLong chainEndSlot = new AtomicLong(-1);
  private final AtomicInteger resets = new AtomicInteger();
  private final AtomicLong clockNs = new AtomicLong();
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final Executor loadExecutor;
  private final Executor refillExecutor;

  /// A refill that has not found its block yet, to be retried on the next tick.
  private volatile @Nullable Refill pendingRetry;

  /// The number of failed refill attempts since the last successful one. At [#LAG_TICKS], refills
  /// are no longer retried, since the live stream pauses during a refill. The count is shared by
  /// all refills, so a ledger that lacks many blocks delays the stream only once.
  private final AtomicInteger refillAttempts = new AtomicInteger();

  /// The read error of each recent slot whose refill ended with one.
  private final Map<Long, Exception> refillFailures =
      Collections.synchronizedMap(BoundedMaps.lru(MAX_REFILL_FAILURES));

  /// Creates a reader for `ledger`.
  ///
  /// @param isAuthentic verifies the shreds of a block that is not finalized
  /// @param maxBytes the memory limit for the blocks that consumers hold
  /// @param loadExecutor reads blocks for consumers
  /// @param refillExecutor runs refills and index lookups, which must not wait behind those blocks
  /// @throws IOException if the ledger is unreadable
  public StoredBlocks(
      StoreContent ledger,
      Predicate<List<byte[]>> isAuthentic,
      long maxBytes,
      Executor streamThread,
      Executor loadExecutor,
      Executor refillExecutor)
      throws IOException {
    this.loadExecutor = loadExecutor;
    this.refillExecutor = refillExecutor;
    this.ledger = ledger;
    reader = new ChainReader(ledger, isAuthentic, clockNs::get);
    consumerReads =
        new LedgerReads(
            reader,
            new LedgerReads.Threads(loadExecutor, refillExecutor, streamThread),
            maxBytes,
            this::notifyListeners);
    lastSlotAtStart = ledger.highestSlot().orElse(-1);
    onChainAppended();
    ledger.finality().onAppend(this::onChainAppended);
  }

  private void onChainAppended() {
    long end = ledger.finality().last().map(ChainEntry::lastSlot).orElse(-1L);
    if (end < chainEndSlot.getAndSet(end)) {
      lastSlotAtStart = -1;
      resets.incrementAndGet();
    }
    notifyListeners();
  }

  /// The number of times that the finalized chain has restarted at a lower slot. A restart
  /// invalidates the positions of all replaying consumers.
  int resets() {
    return resets.get();
  }

  /// Adds a listener, which may run on any thread. It runs when a consumer's read has finished or
  /// an entry has been appended to the finalized chain.
  void addListener(Runnable listener) {
    listeners.add(listener);
  }

  private void notifyListeners() {
    listeners.forEach(Runnable::run);
  }

  @Override
  public CompletableFuture<List<byte[]>> block(long slot) {
    return refill(new Refill(slot, Optional.empty(), new CompletableFuture<>()));
  }

  @Override
  public CompletableFuture<List<byte[]>> block(BlockRef block) {
    return refill(new Refill(block.slot(), Optional.of(block), new CompletableFuture<>()));
  }

  private CompletableFuture<List<byte[]>> refill(Refill refill) {
    refillExecutor.execute(() -> attemptRefill(refill));
    return refill.shreds();
  }

  private void attemptRefill(Refill refill) {
    boolean isLastAttempt = refillAttempts.get() >= LAG_TICKS;
    refillFailures.remove(refill.slot());
    try {
      ChainReader.Result result =
          refill.block().isPresent()
              ? reader.read(refill.block().get())
              : reader.read(refill.slot());
      if (result instanceof ChainReader.Result.Found found) {
        refillAttempts.set(0);
        refill.shreds().complete(found.shreds());
        return;
      }
    } catch (IOException | RuntimeException e) {
      LOG.log(
          isLastAttempt ? Level.WARNING : Level.DEBUG,
          "cannot read slot %d from the ledger: %s".formatted(refill.slot(), e));
      refillFailures.put(refill.slot(), e);
    }
    if (isLastAttempt) {
      refill.shreds().complete(List.of());
    } else {
      refillAttempts.incrementAndGet();
      pendingRetry = refill;
    }
  }

  /// The read error with which the slot's latest refill failed, if any.
  Optional<Exception> refillFailure(long slot) {
    return Optional.ofNullable(refillFailures.get(slot));
  }

  /// Advances the timeouts, and retries the refill that is waiting for the ledger, if any. Call it
  /// once per timer tick.
  void tick() {
    clockNs.addAndGet(TimeUnit.MILLISECONDS.toNanos(EventDispatcher.TICK_MS));
    consumerReads.tick();
    Refill refill = pendingRetry;
    if (refill != null) {
      pendingRetry = null;
      var _ = refill(refill);
    }
  }

  /// Reads the complete blocks of the slots `first` to `last`, inclusive, and passes them to
  /// `visitor` on the executor that reads blocks. It stops at a read error, which a consumer meets
  /// again when it reaches that block.
  CompletableFuture<Void> scan(long first, long last, Consumer<StreamBlock> visitor) {
    return CompletableFuture.runAsync(
        () -> {
          try {
            for (long slot = first; slot <= last; slot++) {
              if (reader.read(slot) instanceof ChainReader.Result.Found found) {
                StreamBlock.of(found).ifPresent(visitor);
              }
            }
          } catch (IOException e) {
            LOG.log(Level.DEBUG, "cannot read ahead in the ledger", e);
          }
        },
        loadExecutor);
  }

  /// The ledger, which is thread-safe. On the stream thread, use only queries that do no I/O.
  public StoreContent ledger() {
    return ledger;
  }

  /// The highest slot that the ledger held at start-up; negative if it was empty, or if the
  /// finalized chain has restarted at a lower slot since. Thread-safe.
  public long lastSlotAtStart() {
    return lastSlotAtStart;
  }

  /// The number of block reads from the ledger. Thread-safe.
  public long reads() {
    return reader.blockReads();
  }

  /// The size of the blocks that are in memory for consumers. Thread-safe.
  public long usedBytes() {
    return consumerReads.usedBytes();
  }
}
