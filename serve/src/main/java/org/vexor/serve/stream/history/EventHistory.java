package org.vexor.serve.stream.history;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.vexor.runtime.health.JobHealth;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.table.LookupTableResolver;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.turbine.entries.FutureSlotCheck;
import org.vexor.turbine.entries.LiveBlocks;
import org.vexor.turbine.entries.StreamEvent;
import org.vexor.turbine.entries.StreamLock;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.StoreContent;

/// The event history from which all stream outputs read. It keeps the recent live events in an
/// in-memory log, and provides older blocks from the ledger. Unless noted, it is guarded by the
/// [StreamLock].
public final class EventHistory {
  /// How many timer ticks a consumer waits for an address lookup table.
  public static final int TABLE_TIMEOUT_TICKS =
      LookupTableResolver.TIMEOUT_SECONDS * 1_000 / EventDispatcher.TICK_MS;

  /// With more live consumers, only the stream thread delivers.
  private static final int MAX_CONSUMERS_TO_LEND = 16;

  private final LiveBlocks live;
  private final EventLog log;
  private final Optional<StoredBlocks> stored;
  private final LookupTableResolver tables;
  private final Executor streamThread;
  private final StreamLock lock;
  private final Executor paced;
  private final List<EventDispatcher<?>> feeds = new ArrayList<>();
  private final List<Consumer<StreamEvent>> listeners = new ArrayList<>();
  private final Gaps gaps = new Gaps();
  private final Optional<SettledSlots> settledSlots;
  private final LongPredicate canVerifyFinality;
  private final AtomicLong clockNs = new AtomicLong();
  private boolean hasLiveConsumer;

  /// Counts the live blocks and gaps, which every consumer that is up to date receives. A gap that
  /// only a slow consumer gets is no failure.
  private final JobHealth health = new JobHealth("no block streamed", clockNs::get);

  /// Creates an empty history.
  ///
  /// @param stored the ledger's blocks; empty without a ledger
  /// @param clusterSlot supplies the cluster's current slot, which caps [LiveBlocks#newestSlot];
  ///   must be thread-safe
  /// @param canVerifyFinality whether this run of the node can verify the finality of a slot
  /// @param memoryBytes the limit for the entry batches that the log keeps for consumers that are
  ///   behind; recent complete blocks have a separate limit of half this size
  /// @param streamThread runs a task on the stream thread, after the tasks that are already queued
  /// @param paced runs a task there within a limited share of the time
  public EventHistory(
      Optional<StoredBlocks> stored,
      LookupTableResolver tables,
      LongSupplier clusterSlot,
      LongPredicate canVerifyFinality,
      long memoryBytes,
      Executor streamThread,
      StreamLock lock,
      Executor paced) {
    this.lock = lock;
    this.paced = paced;
    this.stored = stored;
    this.tables = tables;
    this.streamThread = streamThread;
    log = new EventLog(memoryBytes);
    Consumer<StreamEvent> append = this::append;
    live =
        new LiveBlocks(
            append.andThen(tables::onEvent), this::offerPiece, clusterSlot, memoryBytes / 2);
    this.canVerifyFinality = canVerifyFinality;
    settledSlots = stored.map(blocks -> new SettledSlots(live, blocks));
  }

  /// Adds an output, and returns the feed that delivers events to it. Live events reach the outputs
  /// in the order of these calls.
  public <S> EventDispatcher<S> feed(Output<S> output) {
    var feed = new EventDispatcher<>(this, log, output);
    feeds.add(feed);
    return feed;
  }

  /// Adds a listener that receives each live event before any output does. It has no position, so
  /// it cannot fall behind or fail.
  public void addListener(Consumer<StreamEvent> listener) {
    listeners.add(listener);
  }

  private void append(StreamEvent event) {
    if (settledSlots.isPresent() && !settledSlots.get().admit(event)) {
      return;
    }
    // If the log is full, drop its oldest quarter, even if consumers still need those events.
    if (log.end() - log.first() == EventLog.CAPACITY) {
      long sequence = log.first() + EventLog.CAPACITY / 4;
      feeds.forEach(feed -> feed.skipTo(sequence));
      log.trim(sequence);
    }
    if (event instanceof StreamEvent.Gap(var gap, boolean isInOrder)
        && !isInOrder
        && readFailure(event).isEmpty()) {
      gaps.add(gap);
      health.failed();
    }
    if (event instanceof StreamEvent.Completed) {
      health.succeeded();
      stored.ifPresent(blocks -> blocks.consumerReads.invalidate(event.slot()));
    }
    log.append(event);
    for (Consumer<StreamEvent> listener : listeners) {
      listener.accept(event);
    }
    feeds.forEach(feed -> feed.onAppended(event, /* isLowPriority= */ false));
    feeds.forEach(feed -> feed.onAppended(event, /* isLowPriority= */ true));
    if (isEvictionNear()) {
      feeds.forEach(EventDispatcher::deliverBeforeEviction);
    }
  }

  private boolean isEvictionNear() {
    return stored.isEmpty() && log.isHalfFull();
  }

  /// Offers a piece of an incomplete batch to the feeds. Pieces are not logged: a consumer that
  /// misses one receives its entries with the batch.
  private void offerPiece(StreamEvent.Batch piece) {
    if (settledSlots.isEmpty() || settledSlots.get().admit(piece)) {
      feeds.forEach(feed -> feed.offerPiece(piece, /* isLowPriority= */ false));
      feeds.forEach(feed -> feed.offerPiece(piece, /* isLowPriority= */ true));
    }
  }

  /// Returns the read error that caused `event`, if it is the gap of a failed refill. Consumers get
  /// the error instead, because the block may be intact.
  Optional<Exception> readFailure(StreamEvent event) {
    return event instanceof StreamEvent.Gap(var gap, boolean _)
            && gap.reason() == ChainEntry.Reason.OVERLOADED
            && gap.firstSlot() == gap.lastSlot()
        ? stored.flatMap(blocks -> blocks.refillFailure(gap.firstSlot()))
        : Optional.empty();
  }

  /// Creates a gap event for a single consumer, and records the gap in [#gaps].
  StreamEvent.Gap gap(long firstSlot, long lastSlot, ChainEntry.Reason reason) {
    var gap = new ChainEntry.Gap(firstSlot, lastSlot, reason);
    gaps.add(gap);
    return new StreamEvent.Gap(gap, false);
  }

  /// Advances the timeouts of all feeds, and drops the events that every consumer has received.
  /// Call it every [EventDispatcher#TICK_MS] milliseconds on the stream thread.
  public void tick() {
    settledSlots.ifPresent(SettledSlots::tick);
    long oldestSequence = log.end();
    for (EventDispatcher<?> feed : feeds) {
      feed.tick();
      oldestSequence = Math.min(oldestSequence, feed.oldestSequence());
    }
    log.trim(oldestSequence);
    List<? extends Position<?>> consumers =
        feeds.stream().flatMap(EventDispatcher::liveConsumers).toList();
    hasLiveConsumer = !consumers.isEmpty();
    lock.setLendable(
        consumers.size() <= MAX_CONSUMERS_TO_LEND
            && consumers.stream().noneMatch(position -> position.isLowPriority)
            && !isEvictionNear());
    stored.ifPresent(StoredBlocks::tick);
    gaps.tick();
    clockNs.addAndGet(TimeUnit.MILLISECONDS.toNanos(EventDispatcher.TICK_MS));
  }

  /// Why blocks are not being streamed; empty if they are. Thread-safe.
  public Optional<Problem> problem() {
    return health.problem(
        () -> new Problem(gaps.recent().map(ChainEntry.Gap::describe).orElse(""), ""));
  }

  /// The blocks that are arriving or were completed recently.
  public LiveBlocks live() {
    return live;
  }

  /// The ledger's blocks; empty without a ledger.
  public Optional<StoredBlocks> stored() {
    return stored;
  }

  /// The cache of address lookup tables.
  public LookupTableResolver tables() {
    return tables;
  }

  /// Requests the unknown lookup tables of a serialized entry batch, and returns true if there is
  /// none to wait for. Thread-safe.
  boolean requestTables(long slot, byte[] batch, boolean isFinalized) {
    boolean areTablesReady = true;
    var reader = new EntryBatchReader();
    var _ = reader.wrap(batch, 0, batch.length);
    while (reader.nextEntry()) {
      while (reader.nextTransaction()) {
        areTablesReady &= !tables.isPending(reader.transaction(), slot, isFinalized);
      }
    }
    return areTablesReady;
  }

  /// The gaps that arose in streaming, for example from overload. Gaps in the finalized chain
  /// itself are not included.
  public Gaps gaps() {
    return gaps;
  }

  /// The slot after the finalized chain that the ledger has recorded; negative if there is none.
  long chainEnd() {
    return stored
        .flatMap(blocks -> blocks.ledger().finality().last())
        .map(last -> last.lastSlot() + 1)
        .orElse(-1L);
  }

  /// Runs the turns of replays, which are paced only while they could delay a live consumer.
  Executor replayTurns() {
    return hasLiveConsumer ? paced : streamThread;
  }

  Executor streamThread() {
    return streamThread;
  }

  /// Whether a new event must wait for a turn on the stream thread. One shred can put many batches
  /// in order, which the verifying thread may have no time for.
  boolean needsTurn(StreamEvent event, boolean isOrdered) {
    return (isOrdered && lock.isOverdue()) || readFailure(event).isPresent();
  }

  /// The newest received slot ([LiveBlocks#newestSlot]). Until the first block arrives, it falls
  /// back to the finalized slot, then to the ledger's last slot at start-up, and then to 0.
  /// Thread-safe.
  public long newestSlot() {
    long receivedSlot = live.newestSlot();
    long slot = receivedSlot >= 0 ? receivedSlot : finalizedSlot();
    return slot >= 0 ? slot : Math.max(0, stored.map(StoredBlocks::lastSlotAtStart).orElse(0L));
  }

  /// The last slot of the finalized chain; negative if it is unknown. Thread-safe.
  public long finalizedSlot() {
    return live.finalizedSlot() >= 0 ? live.finalizedSlot() : Math.max(-1, chainEnd() - 1);
  }

  /// Whether the finalized chain has begun and can continue. A chain in the ledger is not enough,
  /// since an earlier run may have recorded it.
  public boolean hasFinality() {
    return finalizedSlot() >= 0 && canVerifyFinality.test(newestSlot());
  }

  /// Returns the error message if a consumer's start slot is too far beyond both the cluster's slot
  /// and the recorded chain.
  Optional<String> startFailure(FutureSlotCheck check) {
    long slot = live.newestSlot();
    return check.failure(slot < 0 ? -1 : Math.max(slot, chainEnd()), clockNs.get());
  }

  /// The first slot of the finalized chain in the ledger or, if no chain is recorded, the first
  /// stored slot. Empty if there is no ledger or the ledger is empty. Thread-safe; it may block on
  /// the disk, so do not call it on the stream thread.
  public OptionalLong firstSlot() throws IOException {
    if (stored.isEmpty()) {
      return OptionalLong.empty();
    }
    StoreContent ledger = stored.get().ledger();
    Optional<ChainEntry> first = ledger.finality().read(0);
    return first.isPresent() ? OptionalLong.of(first.get().firstSlot()) : ledger.lowestSlotFrom(0);
  }
}
