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

/// Reads blocks from the ledger on other threads, so that the stream thread does not block. There
/// are two kinds of read:
///
/// - A *load* reads a block for consumers that replay or have fallen behind. Consumers that need
///   the same block share one load.
/// - A *refill* reads the shreds of a block after the live stream has dropped some of them.
public final class StoredBlocks implements EntryStream.Store {
  /// Identifies the stored contents of a slot at one point in time.
  ///
  /// @param shreds the number of stored shreds, which changes with every write
  /// @param resets the value of [StoredBlocks#resets()] at that time
  record Version(long slot, int shreds, int resets) {}

  /// A read of one version of a slot. The result is empty if the block is absent or incomplete.
  record Load(Version version, CompletableFuture<Optional<StreamBlock>> result) {}

  private record Refill(long slot, CompletableFuture<List<byte[]>> shreds) {}

  /// The number of timer ticks ([Feed#TICK_MS] milliseconds each) that the ledger may take to store
  /// a block that has arrived.
  static final int LAG_TICKS = 2_000 / Feed.TICK_MS;

  private static final System.Logger LOG = System.getLogger(StoredBlocks.class.getName());
  private static final int MAX_RECENT_LOADS = 16;
  private static final int MAX_INCOMPLETE_VERSIONS = 4_096;

  private final StoreContent ledger;
  private volatile long lastSlotAtStart;
  private final AtomicLong chainEndSlot = new AtomicLong(-1);
  private final AtomicInteger resets = new AtomicInteger();
  private final LinkedHashMap<Version, Load> recentLoads = new LinkedHashMap<>();

  /// The versions that were read and did not hold a complete block, so that they are not read
  /// again.
  private final Set<Version> incompleteVersions = ConcurrentHashMap.newKeySet();

  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final AtomicLong reads = new AtomicLong();

  private final Executor loadExecutor;
  private final Executor refillExecutor;

  /// A refill whose block was not stored yet, to be retried on the next tick.
  private volatile @Nullable Refill pendingRetry;

  /// The number of failed refill attempts since the last successful one. At [#LAG_TICKS], refills
  /// are no longer retried. The count is shared by all refills, so a ledger that lacks many blocks
  /// delays the stream only once.
  private final AtomicInteger refillAttempts = new AtomicInteger();

  /// Creates a reader for `ledger`.
  ///
  /// @param loadExecutor runs loads and scans; each consumer has at most two tasks queued
  /// @param refillExecutor runs the refills for the live stream, which must not wait behind the
  ///   loads
  public StoredBlocks(StoreContent ledger, Executor loadExecutor, Executor refillExecutor) {
    this.loadExecutor = loadExecutor;
    this.refillExecutor = refillExecutor;
    this.ledger = ledger;
    lastSlotAtStart = ledger.lastSlot().orElse(-1);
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

  /// Adds a listener, which may run on any thread. It runs when a load has finished or an entry has
  /// been appended to the finalized chain.
  void addListener(Runnable listener) {
    listeners.add(listener);
  }

  private void notifyListeners() {
    listeners.forEach(Runnable::run);
  }

  /// Starts reading a slot's block. If the slot is unchanged since `previous` or another recent
  /// load, that load is returned instead.
  Load load(long slot, @Nullable Load previous) {
    var version = new Version(slot, ledger.shreds(slot), resets());
    if (version.shreds() == 0 || incompleteVersions.contains(version)) {
      return new Load(version, CompletableFuture.completedFuture(Optional.empty()));
    }
    Load load =
        previous != null && previous.version().equals(version)
            ? previous
            : recentLoads.get(version);
    if (load == null || (!load.equals(previous) && load.result().isCompletedExceptionally())) {
      load = new Load(version, CompletableFuture.supplyAsync(() -> read(version), loadExecutor));
      var _ = load.result().whenComplete((_, _) -> notifyListeners());
      recentLoads.put(version, load);
      if (recentLoads.size() > MAX_RECENT_LOADS) {
        recentLoads.pollFirstEntry();
      }
    }
    return load;
  }

  private Optional<StreamBlock> read(Version version) {
    try {
      reads.incrementAndGet();
      Optional<StreamBlock> block = StreamBlock.read(ledger, version.slot());
      if (incompleteVersions.size() >= MAX_INCOMPLETE_VERSIONS) {
        incompleteVersions.clear();
      }
      if (block.isEmpty()) {
        incompleteVersions.add(version);
      }
      return block;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Starts a refill, which yields the shreds of the slot's block, or an empty list if they are not
  /// available.
  @Override
  public CompletableFuture<List<byte[]>> block(long slot) {
    var refill = new Refill(slot, new CompletableFuture<>());
    refillExecutor.execute(() -> attemptRefill(refill));
    return refill.shreds();
  }

  private void attemptRefill(Refill refill) {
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

  /// Retries the refill that is waiting for the ledger, if any. Call it once per timer tick.
  void tick() {
    Refill refill = pendingRetry;
    if (refill != null) {
      pendingRetry = null;
      refillExecutor.execute(() -> attemptRefill(refill));
    }
  }

  /// Reads the complete blocks of the slots `first` to `last`, inclusive, and passes them to
  /// `visitor` on the executor that runs loads.
  CompletableFuture<Void> scan(long first, long last, Consumer<StreamBlock> visitor) {
    return CompletableFuture.runAsync(
        () -> {
          for (long slot = first; slot <= last; slot++) {
            read(new Version(slot, ledger.shreds(slot), resets())).ifPresent(visitor);
          }
        },
        loadExecutor);
  }

  /// The ledger, which is thread-safe.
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
    return reads.get();
  }
}
