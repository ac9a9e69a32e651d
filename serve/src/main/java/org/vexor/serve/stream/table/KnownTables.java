package org.vexor.serve.stream.table;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.vexor.runtime.status.ComponentSource;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.solana.transaction.AddressTable;
import org.vexor.solana.transaction.LookupCursor;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.turbine.entries.EntryListener;

/// Resolves the accounts that transactions load from address lookup tables. With an RPC node, a
/// table is fetched after its first use; without, only tables created in received blocks are known.
/// One thread delivers entries; everything else is thread-safe.
public final class KnownTables implements EntryListener, ComponentSource, AutoCloseable {
  /// The default cache size: 8,000 full tables, or 30,000 of 64 addresses.
  public static final int DEFAULT_MIB = 64;

  private static final int MAX_ADDRESSES = 256;
  private static final int MAX_PENDING = 16_384;

  /// The limit of `getMultipleAccounts`.
  private static final int MAX_BATCH = 100;

  private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(2);

  /// 25 calls in 10 s; the public endpoints allow 40 per method.
  private static final long PAUSE_MS = 400;

  /// Allows for an RPC node that is a few seconds behind the shreds.
  private static final int MAX_MISSES = 4;

  private static final long MISS_EXPIRY_NS = TimeUnit.MINUTES.toNanos(1);
  private static final byte[] EMPTY = {};

  private final TableCache tables;
  private final LongSupplier clockNs;

  /// When tables were last requested, oldest first; entries expire after [#RETRY_NS].
  private final Map<Pubkey, Long> requestedNs = new LinkedHashMap<>();

  private final LinkedHashSet<Pubkey> pending = new LinkedHashSet<>();
  private final Map<Pubkey, Misses> misses = new HashMap<>();

  /// Without an RPC node: tables of an earlier run. They may have been extended while the node was
  /// down, so the positions of further addresses are unknown.
  private final Set<Pubkey> restored = new HashSet<>();

  private final LookupCursor lookup = new LookupCursor();
  private long revision;
  private long resolved;
  private long unresolved;
  private long fetchFailures;
  private long fetchesDropped;
  private Optional<String> failure = Optional.empty();
  private final EntryBatchReader reader = new EntryBatchReader();

  /// Of slots that are still coming in, by the first shred of their batch.
  private final Map<Long, NavigableMap<Integer, List<TableChange>>> changes = new HashMap<>();

  private final Optional<Thread> asker;

  /// Knows tables on chain.
  @FunctionalInterface
  public interface Source {
    /// Those of so many that there are, 100 at most.
    List<AddressTable> tables(List<Pubkey> keys) throws IOException;
  }

  /// Consecutive responses that added nothing to a table, and the time of the last.
  private record Misses(int count, long timeNs) {}

  /// Learns from blocks alone, with the default cache size.
  public KnownTables() {
    this(Optional.empty(), (long) DEFAULT_MIB << 20, System::nanoTime);
  }

  /// Fetches tables, with the default cache size.
  public KnownTables(Source source) {
    this(Optional.of(source), (long) DEFAULT_MIB << 20, System::nanoTime);
  }

  /// @param source called on a dedicated thread; empty to learn from blocks alone
  /// @param maxBytes the cache size
  /// @param clockNs monotonic nanoseconds
  public KnownTables(Optional<Source> source, long maxBytes, LongSupplier clockNs) {
    this.tables = new TableCache(maxBytes);
    this.clockNs = clockNs;
    asker =
        source.map(
            rpc -> Thread.ofPlatform().name("address-tables").daemon().unstarted(() -> fetch(rpc)));
    asker.ifPresent(Thread::start);
  }

  private void fetch(Source source) {
    try {
      while (true) {
        List<Pubkey> keys = nextBatch();
        try {
          fetched(keys, source.tables(keys));
        } catch (IOException | RuntimeException e) {
          failed(keys, e);
        }
        Thread.sleep(PAUSE_MS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized List<Pubkey> nextBatch() throws InterruptedException {
    while (pending.isEmpty()) {
      wait();
    }
    long nowNs = clockNs.getAsLong();
    requestedNs.values().removeIf(thenNs -> nowNs - thenNs >= RETRY_NS);
    List<Pubkey> keys = new ArrayList<>();
    while (keys.size() < MAX_BATCH && !pending.isEmpty()) {
      keys.add(pending.removeFirst());
      requestedNs.put(keys.getLast(), nowNs);
    }
    return keys;
  }

  private synchronized void fetched(List<Pubkey> keys, List<AddressTable> found) {
    revision++;
    long nowNs = clockNs.getAsLong();
    misses.values().removeIf(old -> nowNs - old.timeNs() > MISS_EXPIRY_NS);
    keys.forEach(
        key ->
            misses.merge(
                key, new Misses(1, nowNs), (old, _) -> new Misses(old.count() + 1, nowNs)));
    failure = Optional.empty();
    for (AddressTable table : found) {
      byte[] addresses = append(EMPTY, table.addresses());
      byte[] known = tables.get(table.key());
      // A prefix of what is known comes from an RPC node that lags.
      if (known == null || Arrays.mismatch(known, addresses) != addresses.length) {
        tables.put(table.key(), addresses);
        if (!Arrays.equals(known, addresses)) {
          misses.remove(table.key());
        }
      }
    }
  }

  private synchronized void failed(List<Pubkey> keys, Exception e) {
    fetchFailures++;
    failure = Optional.of(String.valueOf(e.getMessage()));
    keys.forEach(this::enqueue);
  }

  private static byte[] append(byte[] table, List<Pubkey> added) {
    int count = Math.min(added.size(), MAX_ADDRESSES - table.length / Pubkey.LENGTH);
    byte[] longer = Arrays.copyOf(table, table.length + count * Pubkey.LENGTH);
    for (int i = 0; i < count; i++) {
      added.get(i).copyTo(longer, table.length + i * Pubkey.LENGTH);
    }
    return longer;
  }

  /// `resolved` and `unresolved` count a transaction once for each output that looks it up.
  @Override
  public synchronized List<ComponentStatus> status() {
    Map<String, Number> figures = new LinkedHashMap<>();
    figures.put("tables", tables.size());
    figures.put("bytes", tables.bytes());
    figures.put("evictions", tables.evictions());
    figures.put("resolved", resolved);
    figures.put("unresolved", unresolved);
    figures.put("fetches_pending", pending.size());
    figures.put("fetches_dropped", fetchesDropped);
    figures.put("fetch_failures", fetchFailures);
    return List.of(
        new ComponentStatus(
            "Lookup tables",
            failure.isEmpty() ? ComponentStatus.State.READY : ComponentStatus.State.DEGRADED,
            failure.orElse("%,d cached, %,d evicted".formatted(tables.size(), tables.evictions())),
            "%,d lookups resolved, %,d unresolved".formatted(resolved, unresolved),
            failure.isEmpty() ? "" : "check the RPC node (--rpc)",
            figures));
  }

  /// Fills in the known accounts of a transaction, and requests its unknown tables.
  public void resolve(TransactionView transaction, TransactionAccounts accounts) {
    accounts.reset(transaction);
    if (transaction.lookupCount() > 0) {
      resolveLookups(transaction, accounts);
    }
  }

  private synchronized void resolveLookups(
      TransactionView transaction, TransactionAccounts accounts) {
    for (var each = lookup.wrap(transaction); each.next(); ) {
      load(transaction.bytes(), each.writableOffset(), each.writableCount(), accounts);
    }
    accounts.writableEnd = accounts.count();
    for (var each = lookup.wrap(transaction); each.next(); ) {
      load(transaction.bytes(), each.readonlyOffset(), each.readonlyCount(), accounts);
    }
    if (accounts.isComplete) {
      resolved++;
    } else {
      unresolved++;
    }
  }

  private void load(byte[] bytes, int offset, int count, TransactionAccounts accounts) {
    Pubkey key = Pubkey.of(bytes, lookup.tableOffset());
    byte[] table = Objects.requireNonNullElse(tables.get(key), EMPTY);
    for (int i = offset; i < offset + count; i++) {
      int at = (bytes[i] & 0xff) * Pubkey.LENGTH;
      if (at < table.length) {
        accounts.add(table, at, 1);
      } else {
        accounts.isComplete = false;
        want(key);
      }
    }
  }

  /// Requests the unknown tables of a transaction, and returns whether waiting may resolve one.
  ///
  /// @param isOld whether the RPC node has surely processed the block, so that one response decides
  public boolean isPending(TransactionView transaction, boolean isOld) {
    return asker.isPresent()
        && transaction.lookupCount() > 0
        && request(transaction, isOld ? 1 : MAX_MISSES);
  }

  private synchronized boolean request(TransactionView transaction, int maxMisses) {
    boolean isPending = false;
    byte[] bytes = transaction.bytes();
    for (var each = lookup.wrap(transaction); each.next(); ) {
      Pubkey key = Pubkey.of(bytes, each.tableOffset());
      int highest =
          Math.max(
              highest(bytes, each.writableOffset(), each.writableCount()),
              highest(bytes, each.readonlyOffset(), each.readonlyCount()));
      if (highest * Pubkey.LENGTH >= Objects.requireNonNullElse(tables.get(key), EMPTY).length) {
        Misses known = misses.get(key);
        if (known == null
            || known.count() < maxMisses
            || clockNs.getAsLong() - known.timeNs() > MISS_EXPIRY_NS) {
          isPending = true;
          want(key);
        }
      }
    }
    return isPending;
  }

  private static int highest(byte[] indexes, int offset, int count) {
    int highest = -1;
    for (int i = offset; i < offset + count; i++) {
      highest = Math.max(highest, indexes[i] & 0xff);
    }
    return highest;
  }

  /// Increases whenever the result of a lookup may have changed.
  public synchronized long revision() {
    return revision;
  }

  synchronized Map<Pubkey, byte[]> snapshot() {
    return tables.snapshot();
  }

  synchronized void restore(Pubkey key, byte[] addresses) {
    tables.put(key, addresses);
    if (asker.isEmpty()) {
      restored.add(key);
    }
  }

  private void want(Pubkey key) {
    Long thenNs = requestedNs.get(key);
    if (asker.isPresent() && (thenNs == null || clockNs.getAsLong() - thenNs >= RETRY_NS)) {
      enqueue(key);
    }
  }

  private synchronized void enqueue(Pubkey key) {
    if (pending.size() >= MAX_PENDING && !pending.contains(key)) {
      fetchesDropped++;
    } else if (pending.add(key)) {
      notifyAll();
    }
  }

  @Override
  public void entries(long slot, int firstIndex, int lastIndex, byte[] bytes, int length) {
    List<TableChange> found = new ArrayList<>();
    var _ = reader.wrap(bytes, 0, length);
    while (reader.nextEntry()) {
      while (reader.nextTransaction()) {
        found.addAll(TableChange.of(reader.transaction()));
      }
    }
    if (!found.isEmpty()) {
      changes.computeIfAbsent(slot, _ -> new TreeMap<>()).put(firstIndex, found);
    }
  }

  /// The transaction may fail, so with an RPC node a change only triggers a refresh. The cached
  /// addresses stay valid meanwhile, since tables are append-only.
  private synchronized void change(TableChange change) {
    byte[] known = tables.get(change.table());
    revision++;
    misses.remove(change.table());
    if (asker.isPresent()) {
      requestedNs.remove(change.table());
      if (known != null && change.kind() == TableChange.Kind.LONGER) {
        enqueue(change.table());
      }
    } else if (change.kind() == TableChange.Kind.GONE) {
      tables.remove(change.table());
    } else if (change.kind() == TableChange.Kind.MADE) {
      tables.put(change.table(), known == null ? EMPTY : known);
    } else if (known != null && !restored.contains(change.table())) {
      tables.put(change.table(), append(known, change.added()));
    }
  }

  @Override
  public void voided(long slot, int beforeIndex) {
    changes.getOrDefault(slot, new TreeMap<>()).headMap(beforeIndex).clear();
  }

  @Override
  public void finished(long slot, Optional<Hash> blockId) {
    NavigableMap<Integer, List<TableChange>> all = changes.remove(slot);
    if (all != null) {
      all.values().forEach(batch -> batch.forEach(this::change));
    }
  }

  @Override
  public void abandoned(long slot) {
    changes.remove(slot);
  }

  /// Asks no more.
  @Override
  public void close() {
    asker.ifPresent(Thread::interrupt);
  }
}
