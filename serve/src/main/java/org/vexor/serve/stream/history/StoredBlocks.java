package org.vexor.serve.stream.history;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.vexor.turbine.entries.EntryStream;
import org.vexor.turbine.entries.StoredEntries;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.StoreContent;

/// Reads blocks from the ledger on other threads, so that the stream thread does not block. A load
/// reads a block for consumers, and is shared by those that need the same block. A refill reads
/// back the shreds of a block that the live stream has dropped.
public final class StoredBlocks implements EntryStream.Store {
  /// Identifies the stored contents of a slot at one point in time. The number of shreds changes
  /// with every write.
  ///
  /// @param resets the value of [StoredBlocks#resets()] at that time
  record Version(long slot, int shreds, int resets) {}

  record Load(Version version, CompletableFuture<Optional<StreamBlock>> result) {}

  private record Refill(long slot, CompletableFuture<List<byte[]>> shreds) {}

  /// The number of ticks that the ledger may take to store a block that has arrived.
  static final int LAG_TICKS = 2_000 / Feed.TICK_MS;

  private static final System.Logger LOG = System.getLogger(StoredBlocks.class.getName());
  private static final int MAX_LOADS = 16;
  private static final int MAX_INCOMPLETE = 4_096;

  private final StoreContent ledger;
  private volatile long lastSlotAtStart;
  private final AtomicLong chainEnd = new AtomicLong(-1);
  private final AtomicInteger resets = new AtomicInteger();
  private final LinkedHashMap<Version, Load> loads = new LinkedHashMap<>();
  private final Set<Version> incomplete = ConcurrentHashMap.newKeySet();
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final AtomicLong reads = new AtomicLong();

  private final Executor reader;
  private final Executor refiller;

  /// A refill whose block was not stored yet, to be retried on the next tick.
  private volatile @Nullable Refill pendingRetry;

  /// The number of failed attempts since the last successful refill. The count is shared by all
  /// refills, so a ledger that lacks many blocks delays the stream only once.
  private final AtomicInteger refillAttempts = new AtomicInteger();

  /// Creates a reader for `ledger`.
  ///
  /// @param reader runs the loads for consumers, each of which has at most two tasks queued
  /// @param refiller runs the refills for the live stream, which must not wait behind the loads
  public StoredBlocks(StoreContent ledger, Executor reader, Executor refiller) {
    this.reader = reader;
    this.refiller = refiller;
    this.ledger = ledger;
    lastSlotAtStart = ledger.lastSlot().orElse(-1);
    onChainAppended();
    ledger.finality().onAppend(this::onChainAppended);
  }

  private void onChainAppended() {
    long end = ledger.finality().last().map(ChainEntry::lastSlot).orElse(-1L);
    if (end < chainEnd.getAndSet(end)) {
      lastSlotAtStart = -1;
      resets.incrementAndGet();
    }
    notifyListeners();
  }

  /// How often the finalized chain has restarted at a lower slot. A restart invalidates the
  /// positions of all replaying consumers.
  int resets() {
    return resets.get();
  }

  /// Adds a listener, which runs on another thread when a load has finished or the chain has grown.
  void subscribe(Runnable listener) {
    listeners.add(listener);
  }

  private void notifyListeners() {
    listeners.forEach(Runnable::run);
  }

  /// Starts reading a slot's block. If the slot is unchanged since `previous` or another recent
  /// load, that load is returned instead.
  Load load(long slot, @Nullable Load previous) {
    var version = new Version(slot, ledger.shreds(slot), resets());
    if (version.shreds() == 0 || incomplete.contains(version)) {
      return new Load(version, CompletableFuture.completedFuture(Optional.empty()));
    }
    Load load =
        previous != null && previous.version().equals(version) ? previous : loads.get(version);
    if (load == null || (!load.equals(previous) && load.result().isCompletedExceptionally())) {
      load = new Load(version, CompletableFuture.supplyAsync(() -> read(version), reader));
      var _ = load.result().whenComplete((_, _) -> notifyListeners());
      loads.put(version, load);
      if (loads.size() > MAX_LOADS) {
        loads.pollFirstEntry();
      }
    }
    return load;
  }

  private Optional<StreamBlock> read(Version version) {
    try {
      reads.incrementAndGet();
      Optional<StreamBlock> block = StreamBlock.read(ledger, version.slot());
      if (incomplete.size() >= MAX_INCOMPLETE) {
        incomplete.clear();
      }
      if (block.isEmpty()) {
        incomplete.add(version);
      }
      return block;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public CompletableFuture<List<byte[]>> block(long slot) {
    var refill = new Refill(slot, new CompletableFuture<>());
    refiller.execute(() -> attempt(refill));
    return refill.shreds();
  }

  private void attempt(Refill refill) {
    List<byte[]> shreds = List.of();
    try {
      reads.incrementAndGet();
      shreds = StoredEntries.shreds(ledger, refill.slot());
    } catch (IOException | RuntimeException e) {
      LOG.log(Level.WARNING, "cannot read slot %d from the ledger: %s".formatted(refill.slot(), e));
      refillAttempts.set(LAG_TICKS);
    }
    if (!shreds.isEmpty()) {
      refillAttempts.set(0);
    } else if (refillAttempts.get() < LAG_TICKS) {
      refillAttempts.incrementAndGet();
      pendingRetry = refill;
      return;
    }
    refill.shreds().complete(shreds);
  }

  void tick() {
    Refill refill = pendingRetry;
    if (refill != null) {
      pendingRetry = null;
      refiller.execute(() -> attempt(refill));
    }
  }

  /// Reads the complete blocks of the slots `first` to `last`, inclusive, and passes them to
  /// `visitor` on the reader's thread.
  CompletableFuture<Void> scan(long first, long last, Consumer<StreamBlock> visitor) {
    return CompletableFuture.runAsync(
        () -> {
          for (long slot = first; slot <= last; slot++) {
            read(new Version(slot, ledger.shreds(slot), resets())).ifPresent(visitor);
          }
        },
        reader);
  }

  /// The ledger, which is thread-safe.
  public StoreContent ledger() {
    return ledger;
  }

  /// The highest slot that the ledger held at start-up; negative if it was empty. Thread-safe.
  public long lastSlotAtStart() {
    return lastSlotAtStart;
  }

  /// The number of block reads from the ledger. Thread-safe.
  public long reads() {
    return reads.get();
  }
}
