package org.vexor.serve.stream.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.vexor.serve.stream.table.KnownTables;
import org.vexor.turbine.store.ChainEntry;

/// The event history from which all stream outputs read. It keeps the recent live events in an
/// in-memory log, and provides older blocks from the ledger. Confined to the stream thread unless
/// noted.
public final class History {
  private final LiveBlocks live;
  private final EventLog log;
  private final Optional<StoredBlocks> stored;
  private final KnownTables tables;
  private final Executor streamThread;
  private final List<Feed<?>> feeds = new ArrayList<>();
  private final Gaps gaps = new Gaps();

  /// Creates an empty history.
  ///
  /// @param stored the ledger's blocks; empty without a ledger
  /// @param clusterSlot the upper bound for [#newestSlot]; must be thread-safe
  /// @param memoryBytes the limit for the entry batches that are kept in memory for consumers that
  ///   are behind
  /// @param streamThread runs a task on the stream thread, after that thread's other tasks
  public History(
      Optional<StoredBlocks> stored,
      KnownTables tables,
      LongSupplier clusterSlot,
      long memoryBytes,
      Executor streamThread) {
    this.stored = stored;
    this.tables = tables;
    this.streamThread = streamThread;
    log = new EventLog(memoryBytes);
    live = new LiveBlocks(this::append, clusterSlot, memoryBytes / 2);
  }

  /// Adds an output, and returns the feed that delivers events to it. Live events reach the outputs
  /// in the order of these calls.
  public <S> Feed<S> feed(Output<S> output) {
    var feed = new Feed<>(this, log, output);
    feeds.add(feed);
    return feed;
  }

  private void append(StreamEvent event) {
    if (log.end() - log.first() == EventLog.CAPACITY) {
      long sequence = log.first() + EventLog.CAPACITY / 4;
      feeds.forEach(feed -> feed.overrun(sequence));
      log.trim(sequence);
    }
    if (event instanceof StreamEvent.Gap(var gap, boolean isInOrder) && !isInOrder) {
      gaps.add(gap);
    }
    log.append(event);
    for (Feed<?> feed : feeds) {
      feed.appended(event);
    }
  }

  /// Counts and returns a gap that concerns a single consumer.
  StreamEvent.Gap gap(long firstSlot, long lastSlot, ChainEntry.Reason reason) {
    var gap = new ChainEntry.Gap(firstSlot, lastSlot, reason);
    gaps.add(gap);
    return new StreamEvent.Gap(gap, false);
  }

  /// Advances the timeouts of all feeds, and drops the events that every consumer has received.
  /// Call it every [Feed#TICK_MS] on the stream thread.
  public void tick() {
    long oldest = log.end();
    for (Feed<?> feed : feeds) {
      feed.tick();
      oldest = Math.min(oldest, feed.oldestSequence());
    }
    log.trim(oldest);
    stored.ifPresent(StoredBlocks::tick);
    gaps.tick();
  }

  public LiveBlocks live() {
    return live;
  }

  /// The ledger's blocks; empty without a ledger.
  public Optional<StoredBlocks> stored() {
    return stored;
  }

  public KnownTables tables() {
    return tables;
  }

  /// The gaps that arose in streaming, for example from overload. Gaps in the finalized chain
  /// itself are not included.
  public Gaps gaps() {
    return gaps;
  }

  /// The sequence number of the next live event.
  long nextSequence() {
    return log.end();
  }

  Executor streamThread() {
    return streamThread;
  }

  /// The value of [LiveBlocks#newestSlot]. Before the first block it is the finalized slot or,
  /// without one, the ledger's last slot or 0. Thread-safe.
  public long newestSlot() {
    long received = live.newestSlot();
    long slot = received >= 0 ? received : finalizedSlot();
    return slot >= 0 ? slot : Math.max(0, stored.map(StoredBlocks::lastSlotAtStart).orElse(0L));
  }

  /// The last slot of the finalized chain; negative if it is unknown. Thread-safe.
  public long finalizedSlot() {
    return live.finalizedSlot() >= 0
        ? live.finalizedSlot()
        : stored
            .flatMap(blocks -> blocks.ledger().finality().last())
            .map(ChainEntry::lastSlot)
            .orElse(-1L);
  }

  /// The first slot of the finalized chain in the ledger or, if no chain is recorded, the first
  /// stored slot. Empty without a ledger. Thread-safe.
  public OptionalLong firstSlot() {
    return stored
        .map(StoredBlocks::ledger)
        .map(
            ledger ->
                ledger
                    .finality()
                    .from(0)
                    .map(first -> OptionalLong.of(first.firstSlot()))
                    .orElseGet(() -> ledger.ceilingSlot(0)))
        .orElse(OptionalLong.empty());
  }
}
