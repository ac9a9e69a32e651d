package org.vexor.serve.stream.history;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import org.vexor.serve.stream.table.KnownTables;
import org.vexor.turbine.store.ChainEntry;

/// The one log from which all outputs read: live events in memory, and the ledger behind them.
public final class History {
  private final LiveBlocks live;
  private final EventLog log;
  private final Optional<StoredBlocks> stored;
  private final KnownTables tables;
  private final Executor nextTurn;
  private final List<Feed<?>> feeds = new ArrayList<>();
  private final Gaps gaps = new Gaps();

  /// @param stored empty without a ledger
  /// @param memoryBytes of batches that are kept for consumers that are behind
  /// @param nextTurn runs a task on the stream thread, after that thread's other tasks
  public History(
      Optional<StoredBlocks> stored, KnownTables tables, long memoryBytes, Executor nextTurn) {
    this.stored = stored;
    this.tables = tables;
    this.nextTurn = nextTurn;
    log = new EventLog(memoryBytes);
    live = new LiveBlocks(this::append, memoryBytes / 2);
  }

  /// Adds an output. Live events reach the outputs in the order of these calls.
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

  /// Call every [Feed#TICK_MS] on the stream thread.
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

  /// Empty without a ledger.
  public Optional<StoredBlocks> stored() {
    return stored;
  }

  public KnownTables tables() {
    return tables;
  }

  /// The gaps that the streams caused, as opposed to those of the finalized chain.
  public Gaps gaps() {
    return gaps;
  }

  /// The sequence number of the next live event.
  long nextSequence() {
    return log.end();
  }

  Executor nextTurn() {
    return nextTurn;
  }

  /// The highest known slot; 0 before the first. Thread-safe.
  public long newestSlot() {
    return live.newestSlot() >= 0
        ? live.newestSlot()
        : Math.max(0, stored.map(StoredBlocks::lastSlotAtStart).orElse(0L));
  }

  /// The end of the finalized chain; negative if it is unknown. Thread-safe.
  public long finalizedSlot() {
    return live.finalizedSlot() >= 0
        ? live.finalizedSlot()
        : stored
            .flatMap(blocks -> blocks.ledger().finality().last())
            .map(ChainEntry::lastSlot)
            .orElse(-1L);
  }

  /// The first slot of the stored chain, or without one the first stored slot. Thread-safe.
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
