package org.vexor.runtime.table;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.vexor.base.MemoryBudget;
import org.vexor.base.Metrics;
import org.vexor.base.Shutdown;
import org.vexor.runtime.health.JobHealth;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentSource;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.Row;
import org.vexor.solana.Pubkey;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.KeyLimit;
import org.vexor.solana.transaction.AddressTable;
import org.vexor.solana.transaction.LookupCursor;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.turbine.entries.StreamEvent;

/// Resolves the accounts that transactions load from address lookup tables, using a cache of those
/// tables. A table is fetched from the RPC node after its first use. Blocks are no source of
/// addresses, because an instruction that extends a table may have failed.
///
/// A table is append-only within one fork, so only what a finalized response contains is kept.
/// Newer addresses are read at `processed`; they are provisional, and never used for finalized
/// blocks. [#onEvent] must be called by one thread; everything else is thread-safe.
public final class LookupTableResolver implements ComponentSource, AutoCloseable {
  /// How long callers let a transaction or a block wait for its tables, before they end the
  /// subscription that needs it.
  public static final int TIMEOUT_SECONDS = 60;

  /// How often the provisional tables are discarded, which bounds the time for which a skipped
  /// block affects live ones.
  private static final long PROVISIONAL_NS = TimeUnit.SECONDS.toNanos(30);

  private static final byte[] EMPTY = {};

  private final Optional<Source> source;
  private final TableCache tables;
  private final TableRequests requests;
  private final TableCache provisionalTables;
  private final TableRequests provisionalRequests;
  private final FinalizedNeeds finalizedNeeds;
  private final KeyLimit keyLimit;
  private final LongSupplier clockNs;
  private final FetchHealth health;
  private final FetchPacing pacing;
  private volatile Runnable onResponse = () -> {};

  private final LookupCursor lookupCursor = new LookupCursor();
  private long revision;
  private long resolvedCount;
  private long unresolvedCount;

  /// The slot of the block that was completed last.
  private volatile long clusterSlot;

  private long provisionalSinceNs;
  private boolean isProvisionalTurn;

  /// The queue that has made the last retry, and so yields the next one to the other.
  private TableRequests lastRetried;

  private final PendingChanges pendingChanges = new PendingChanges();

  private final Thread fetcher =
      Thread.ofPlatform().name("address-tables").daemon().unstarted(this::fetchUntilClosed);

  /// Fetches tables from an RPC node, as [ClusterRpc#addressTablesAt(List, long, String)] does.
  @FunctionalInterface
  public interface Source {
    ClusterRpc.Tables tables(List<Pubkey> keys, long minContextSlot, String commitment)
        throws IOException;
  }

  /// Creates a cache of the default size.
  public LookupTableResolver(Optional<Source> source, LongSupplier clockNs) {
    this(source, MemoryBudget.LOOKUP_TABLES.bytes(), clockNs);
  }

  /// Creates a cache.
  ///
  /// @param source fetches tables; empty without an RPC node
  /// @param maxBytes the cache size
  /// @param clockNs a monotonic clock in nanoseconds
  public LookupTableResolver(Optional<Source> source, long maxBytes, LongSupplier clockNs) {
    this.source = source;
    this.clockNs = clockNs;
    requests = new TableRequests("finalized", clockNs);
    provisionalRequests = new TableRequests("processed", clockNs);
    lastRetried = provisionalRequests;
    finalizedNeeds = new FinalizedNeeds(requests);
    keyLimit = new KeyLimit(ClusterRpc.MAX_ACCOUNTS, clockNs);
    health = new FetchHealth(List.of(requests, provisionalRequests), clockNs);
    pacing = new FetchPacing(clockNs);
    tables = new TableCache(maxBytes, this::forgetResponses);
    provisionalTables = new TableCache(maxBytes / 8, this::forgetResponses);
  }

  private void forgetResponses(Pubkey key) {
    requests.onEvicted(key);
    provisionalRequests.onEvicted(key);
  }

  private int queuedCount() {
    return requests.queuedCount() + provisionalRequests.queuedCount();
  }

  /// The error message for a subscription whose tables did not arrive in time.
  public static String timeoutMessage(long slot) {
    return "timeout fetching the lookup tables of slot %d: the RPC node is down or behind"
        .formatted(slot);
  }

  /// Starts a thread that calls [#fetch] whenever tables are requested. Does nothing without a
  /// source.
  public void start() {
    if (source.isPresent()) {
      fetcher.start();
    }
  }

  private void fetchUntilClosed() {
    try {
      while (true) {
        awaitRequest();
        Thread.sleep(fetch());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized void awaitRequest() throws InterruptedException {
    while (!isDue(requests) && !isDue(provisionalRequests)) {
      if (queuedCount() == 0) {
        wait();
      } else {
        TimeUnit.NANOSECONDS.timedWait(this, pacing.retryWaitNs());
      }
    }
  }

  private boolean isDue(TableRequests queue) {
    return queue.firstAttemptCount() > 0 || mayRetry(queue);
  }

  private boolean mayRetry(TableRequests queue) {
    if (!queue.hasRetries() || pacing.retryWaitNs() > 0) {
      return false;
    }
    TableRequests other = queue.equals(requests) ? provisionalRequests : requests;
    boolean canSucceed = queue.awaitsSlot(reachableSlot());
    return canSucceed != other.awaitsSlot(reachableSlot())
        ? canSucceed
        : !(queue.equals(lastRetried) && other.hasRetries());
  }

  /// The retries for later slots come last. They are for a block that its leader sent early.
  private long reachableSlot() {
    return clusterSlot + JobHealth.MAX_LAG_SLOTS;
  }

  /// Sets the callback that runs on the fetching thread after each response.
  public void onResponse(Runnable callback) {
    onResponse = callback;
  }

  /// Fetches the next group of requested tables, if there are any, and blocks until the response
  /// arrives.
  ///
  /// @return how long the caller should pause before the next call
  public Duration fetch() {
    TableRequests.Request request = nextRequest().orElse(null);
    if (request == null) {
      return Duration.ZERO;
    }
    Duration pause;
    try {
      pause =
          onFetched(
              request,
              source
                  .orElseThrow()
                  .tables(request.keys(), request.minContextSlot(), request.queue().commitment));
    } catch (IOException | RuntimeException e) {
      return onFetchFailed(request, e);
    }
    onResponse.run();
    return pause;
  }

  private synchronized Optional<TableRequests.Request> nextRequest() {
    isProvisionalTurn = !isDue(requests) || (!isProvisionalTurn && isDue(provisionalRequests));
    TableRequests queue = isProvisionalTurn ? provisionalRequests : requests;
    Optional<TableRequests.Request> request =
        queue.next(keyLimit.get(), mayRetry(queue), reachableSlot());
    if (request.isPresent() && request.get().minContextSlot() > 0) {
      lastRetried = queue;
    }
    return request;
  }

  private synchronized Duration onFetched(
      TableRequests.Request request, ClusterRpc.Tables response) {
    revision++;
    health.onResponse(clusterSlot - response.slot());
    request.queue().onResponse(request, response.slot());
    TableCache cache = request.queue().equals(requests) ? tables : provisionalTables;
    if (provisionalTables.size() == 0) {
      provisionalSinceNs = clockNs.getAsLong();
    }
    for (AddressTable table : response.tables()) {
      byte[] addresses = TableCache.pack(table.addresses());
      // A response that is a prefix of the cached table comes from a lagging RPC node, and is
      // ignored.
      if (!TableCache.startsWith(cache.get(table.key()), addresses)) {
        cache.put(table.key(), addresses);
      }
    }
    if (request.queue().equals(requests)) {
      finalizedNeeds.onResponse(request, response.slot(), key -> addresses(key, true).length);
    }
    // The two queues share the turns for retries.
    int waiting =
        request.minContextSlot() > 0
            ? Math.max(
                requests.retryCount(reachableSlot()),
                provisionalRequests.retryCount(reachableSlot()))
            : request.queue().firstAttemptCount();
    Duration pause =
        waiting >= keyLimit.get()
            ? pacing.beforeFullRequest()
            : pacing.after(request, /* hasFailed= */ false);
    int firstAttempts =
        Math.max(requests.firstAttemptCount(), provisionalRequests.firstAttemptCount());
    return firstAttempts >= keyLimit.get() ? Duration.ZERO : pause;
  }

  /// Returns the table's known addresses.
  private byte[] addresses(Pubkey key, boolean isFinalized) {
    byte[] table = Objects.requireNonNullElse(tables.get(key), EMPTY);
    byte[] provisional =
        isFinalized || provisionalTables.size() == 0 ? null : provisionalTables.get(key);
    return provisional != null && TableCache.startsWith(provisional, table) ? provisional : table;
  }

  private void expireProvisionalTables() {
    if (provisionalTables.size() > 0
        && clockNs.getAsLong() - provisionalSinceNs >= PROVISIONAL_NS) {
      for (Pubkey key : provisionalTables.snapshot().keySet()) {
        provisionalTables.remove(key);
        forgetResponses(key);
      }
    }
  }

  private synchronized Duration onFetchFailed(TableRequests.Request request, Exception e) {
    health.onFailure(e);
    request.queue().onFailure(request);
    boolean _ = keyLimit.onFailure(request.keys().size(), e);
    return pacing.after(request, /* hasFailed= */ true);
  }

  /// Records whether a requested table is overdue. Call it once a second.
  public synchronized void sampleHealth() {
    health.sample(clusterSlot);
  }

  /// Why requested tables do not arrive; empty if they do.
  public synchronized Optional<Problem> problem() {
    return health.problem();
  }

  /// The status of the cache. The metrics for resolved and unresolved transactions count each call
  /// of [#resolve], so a transaction can be counted more than once.
  @Override
  public synchronized List<ComponentStatus> status() {
    var metrics = new Metrics();
    metrics.gauge("tables", "Cached address lookup tables", tables.size());
    metrics.gauge("bytes", "Size of the cache", tables.bytes());
    metrics.counter("evictions", "Tables evicted from the cache", tables.evictions());
    metrics.counter("resolved", "Transactions whose lookups were resolved", resolvedCount);
    metrics.counter(
        "unresolved", "Transactions whose lookups could not be resolved", unresolvedCount);
    metrics.gauge("fetches_pending", "Tables waiting to be fetched over RPC", queuedCount());
    metrics.counter(
        "fetches_dropped",
        "Fetches dropped at a full queue",
        requests.droppedCount() + provisionalRequests.droppedCount());
    metrics.counter("fetch_failures", "Failed fetches", health.failureCount());

    return Row.named("Lookup tables")
        .reason("%,d cached, %,d evicted".formatted(tables.size(), tables.evictions()))
        .measured(
            "%,d lookups resolved, %,d unresolved".formatted(resolvedCount, unresolvedCount),
            metrics)
        .problem(health.stall())
        .toList();
  }

  /// Fills `accounts` with the known accounts of a transaction in `slot`, requests its unknown
  /// tables, and returns whether to wait for them. The accounts and the result come from the same
  /// state of the cache.
  ///
  /// @param isFinalized whether provisional addresses must not be used
  public Resolution resolve(
      TransactionView transaction, long slot, boolean isFinalized, TransactionAccounts accounts) {
    accounts.reset(transaction);
    if (transaction.lookupCount() == 0) {
      return Resolution.RESOLVED;
    }
    synchronized (this) {
      expireProvisionalTables();
      resolveLookups(transaction, isFinalized, accounts);
      if (accounts.isComplete) {
        return Resolution.RESOLVED;
      }
      return isPending(transaction, slot, isFinalized) ? Resolution.PENDING : Resolution.ABSENT;
    }
  }

  private void resolveLookups(
      TransactionView transaction, boolean isFinalized, TransactionAccounts accounts) {
    for (var cursor = lookupCursor.wrap(transaction); cursor.next(); ) {
      addTableAddresses(
          transaction.bytes(),
          cursor.writableOffset(),
          cursor.writableCount(),
          isFinalized,
          accounts);
    }
    accounts.writableEnd = accounts.count();
    for (var cursor = lookupCursor.wrap(transaction); cursor.next(); ) {
      addTableAddresses(
          transaction.bytes(),
          cursor.readonlyOffset(),
          cursor.readonlyCount(),
          isFinalized,
          accounts);
    }
    if (accounts.isComplete) {
      resolvedCount++;
    } else {
      unresolvedCount++;
    }
  }

  private void addTableAddresses(
      byte[] bytes, int offset, int count, boolean isFinalized, TransactionAccounts accounts) {
    Pubkey key = Pubkey.of(bytes, lookupCursor.tableOffset());
    byte[] table = addresses(key, isFinalized);
    for (int i = offset; i < offset + count; i++) {
      int addressOffset = (bytes[i] & 0xff) * Pubkey.LENGTH;
      if (addressOffset < table.length) {
        accounts.add(table, addressOffset, 1);
      } else {
        accounts.isComplete = false;
      }
    }
  }

  /// Requests the unknown tables of a transaction in `slot`, and returns whether the transaction
  /// should wait for any of them. It does not wait for a table if the RPC node has already
  /// responded for that table at `slot` or later. This is only for prefetching: the cache can
  /// change before the transaction is resolved.
  public boolean isPending(TransactionView transaction, long slot, boolean isFinalized) {
    return source.isPresent()
        && transaction.lookupCount() > 0
        && requestMissing(transaction, slot, isFinalized);
  }

  private synchronized boolean requestMissing(
      TransactionView transaction, long slot, boolean isFinalized) {
    boolean isPending = false;
    byte[] bytes = transaction.bytes();
    for (var cursor = lookupCursor.wrap(transaction); cursor.next(); ) {
      Pubkey key = Pubkey.of(bytes, cursor.tableOffset());
      int length = TableUse.length(bytes, cursor);
      if (length > addresses(key, isFinalized).length
          && !requests.hasResponseAt(key, slot)
          && (isFinalized || !provisionalRequests.hasResponseAt(key, slot))) {
        isPending = true;
        if (isFinalized) {
          finalizedNeeds.add(key, slot, length);
        } else {
          // Most tables are old, so a live transaction also tries the finalized state first.
          (requests.hasResponseAt(key, 0) ? provisionalRequests : requests).requestFetch(key, slot);
        }
        notifyAll();
      }
    }
    return isPending;
  }

  /// Returns a counter that increases whenever a fetch or a block may have changed a table.
  public synchronized long revision() {
    return revision;
  }

  synchronized Map<Pubkey, byte[]> snapshot() {
    return tables.snapshot();
  }

  /// Adds a finalized table that was saved before a restart.
  synchronized void restore(Pubkey key, byte[] addresses) {
    tables.put(key, addresses);
  }

  /// Follows the tables that live blocks may change. A retracted batch costs only a fetch.
  public void onEvent(StreamEvent event) {
    switch (event) {
      case StreamEvent.Batch batch when batch.isFirstEvent() ->
          onBatch(batch.slot(), batch.bytes());
      case StreamEvent.Completed block -> onCompleted(block.slot());
      case StreamEvent.Dead dead -> {
        var _ = pendingChanges.remove(dead.slot());
      }
      default -> {}
    }
  }

  void onBatch(long slot, byte[] bytes) {
    pendingChanges.addBatch(slot, bytes, bytes.length);
  }

  void onCompleted(long slot) {
    clusterSlot = slot;
    pendingChanges.remove(slot).forEach(this::invalidate);
  }

  /// Allows a new fetch of a table that a complete block may have changed.
  private synchronized void invalidate(Pubkey table) {
    revision++;
    requests.invalidate(table);
    provisionalRequests.invalidate(table);
  }

  /// Stops fetching.
  @Override
  public void close() {
    fetcher.interrupt();
    Shutdown.join(fetcher);
  }
}
