package org.vexor.serve.stream.history;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.vexor.turbine.entries.LiveBlocks;
import org.vexor.turbine.entries.SentPieces;
import org.vexor.turbine.entries.StreamEvent;
import org.vexor.turbine.store.ChainEntry;

/// Delivers events to the consumers of one output. Each consumer has a position in the shared event
/// log, which keeps recent entry batches in memory; older batches are read back from the ledger.
///
/// A new event is delivered at once to the consumers that are up to date and have room for it. The
/// others keep their position and catch up in turns. A turn is a task on the stream thread that
/// delivers at most one batch; see also [#deliverBeforeEviction]. If a batch cannot be read back,
/// the consumer receives a gap in its place.
///
/// Replays have separate turns, which are paced so that live consumers come first. Consumers of
/// [low priority][Output#isLowPriority] receive a new event last, and get only the spare turns.
public final class EventDispatcher<S> {
  /// The interval between two calls of [EventHistory#tick], in milliseconds. Timeouts are counted
  /// in these ticks.
  public static final int TICK_MS = 100;

  /// After a consumer has had no room for this many ticks, the batches that are kept in memory only
  /// for that consumer are released.
  private static final int RELEASE_TICKS = 1_000 / TICK_MS;

  private static final int MAX_EVENTS_PER_TURN = 16;

  private final EventHistory history;
  private final EventLog log;
  private final Output<S> output;
  private final Optional<Replays<S>> replays;
  private final LinkedHashMap<S, Position<S>> positions = new LinkedHashMap<>();

  /// The consumers of the event that is being delivered, by the part of it that they have already
  /// received in pieces; empty between deliveries.
  private final Map<SentPieces.Prefix, List<S>> recipients = new LinkedHashMap<>();

  private final AtomicBoolean isTurnScheduled = new AtomicBoolean();
  private boolean isReplayTurnScheduled;

  EventDispatcher(EventHistory history, EventLog log, Output<S> output) {
    this.history = history;
    this.log = log;
    this.output = output;
    replays = history.stored().map(stored -> new Replays<>(history, stored, output, this));
    history.stored().ifPresent(stored -> stored.addListener(this::wake));
  }

  /// Starts a consumer at the next live event.
  public void start(S consumer) {
    long finalizedSlot = history.finalizedSlot();
    Position<S> position = add(consumer, finalizedSlot < 0 ? -1 : finalizedSlot + 1, false);
    position.sequence = log.end();
    position.joinedSlot = history.live().newestSlot();
  }

  /// Starts or repositions a consumer, which receives data or a gap from exactly `fromSlot`.
  /// Without a ledger, only the unfinalized blocks in memory can be replayed.
  ///
  /// @param fromSlot the first slot to deliver; empty for the slot after the last finalized one,
  ///   and negative for the start of the finalized chain
  /// @param isFinalizedOnly true to deliver only finalized blocks, which requires a ledger; false
  ///   to continue with unfinalized blocks and then live events
  public void start(S consumer, OptionalLong fromSlot, boolean isFinalizedOnly) {
    long firstSlot = fromSlot.orElseGet(history::chainEnd);
    Position<S> position = add(consumer, firstSlot, true);
    if (replays.isPresent() || isFinalizedOnly) {
      replays.orElseThrow().start(position, firstSlot, isFinalizedOnly);
      position.classify(lagSlots(consumer), log);
      return;
    }
    position.replayFromMemory(history.live(), firstSlot);
    switchToLive(position, position.firstLiveSlot);
  }

  /// Continues a consumer with the open blocks and the live events, from `firstSlot` on.
  void switchToLive(Position<S> position, long firstSlot) {
    position.queueBlocks(history.live(), history.live().openFrom(firstSlot));
    position.firstLiveSlot = firstSlot;
    position.sequence = log.end();
    wake();
  }

  /// Lets a consumer of finalized blocks continue, from its exact position, with unfinalized blocks
  /// and then live events.
  public void includeUnfinalized(S consumer) {
    replays.ifPresent(activeReplays -> activeReplays.includeUnfinalized(consumer));
  }

  /// The slot after the last finalized block or in-order gap that the consumer has received, or the
  /// slot at which it started. Negative if the consumer is absent, or no block has arrived yet.
  public long firstUnsettledSlot(S consumer) {
    Position<S> position = positions.get(consumer);
    return position == null ? -1 : position.firstUnsettledSlot(log);
  }

  /// The slot from which a consumer that has just received `block` can resume without finality. It
  /// advances only over blocks that are linked by their parents, and over reported gaps.
  public long resumeSlot(S consumer, StreamEvent.Completed block) {
    return Objects.requireNonNull(positions.get(consumer)).coverage.resumeSlot(block);
  }

  private Position<S> add(S consumer, long firstSlot, boolean isNamed) {
    stop(consumer);
    var position = new Position<>(consumer, history, firstSlot, isNamed);
    position.isLowPriority = output.isLowPriority(consumer);
    positions.put(consumer, position);
    return position;
  }

  /// Removes a consumer, if it is present.
  public void stop(S consumer) {
    Position<S> position = positions.remove(consumer);
    if (position != null && position.reads != null) {
      position.reads.releaseAll();
    }
    replays.ifPresent(activeReplays -> activeReplays.stop(consumer));
  }

  /// Schedules a turn, in which consumers that are behind continue. Thread-safe.
  public void wake() {
    if (isTurnScheduled.compareAndSet(false, true)) {
      history.streamThread().execute(this::runTurn);
    }
  }

  /// How many slots the consumer is behind the newest slot, or behind the last finalized slot if it
  /// takes only finalized blocks.
  public long lagSlots(S consumer) {
    Position<S> position = positions.get(consumer);
    StreamEvent next = position == null ? null : position.peek(log);
    long liveLagSlots = next == null ? 0 : Math.max(0, history.newestSlot() - next.slot());
    return replays.flatMap(activeReplays -> activeReplays.lagSlots(consumer)).orElse(liveLagSlots);
  }

  Stream<Position<S>> liveConsumers() {
    return positions.values().stream().filter(position -> !position.isReplay);
  }

  /// Whether the gap leaves a hole in the consumer's stream. A gap that ends before the slot at
  /// which the consumer joined does not.
  public boolean isAffected(S consumer, ChainEntry.Gap gap) {
    Position<S> position = positions.get(consumer);
    return position == null || gap.lastSlot() >= position.joinedSlot;
  }

  /// Whether a consumer of finalized blocks has received every block that is finalized so far.
  public boolean isAtChainEnd(S consumer) {
    Position<S> position = positions.get(consumer);
    return position != null && position.backlog.isEmpty() && lagSlots(consumer) == 0;
  }

  /// Delivers the event that was just appended to the log to the consumers of this priority that
  /// are up to date and have room for it. Call it for the normal priority first.
  void onAppended(StreamEvent event, boolean isLowPriority) {
    boolean isOrdered = output.isOrdered();
    boolean needsTurn = history.needsTurn(event, isOrdered);
    boolean shouldPrefetch = false;
    boolean shouldPrefetchFinalized = false;
    for (Position<S> position : positions.values()) {
      if (position.isLowPriority != isLowPriority) {
        continue;
      }
      position.onAppended(event);
      if (position.sequence == log.end() - 1 && position.backlog.isEmpty()) {
        if (!position.accepts(event, isOrdered)) {
          position.advance(event);
        } else if (position.queueGapBefore(event) || needsTurn) {
          wake();
        } else if (output.hasRoom(position.consumer)) {
          position.advance(event);
          addRecipient(position, event);
        }
      }
      if (position.sequence != log.end() && output.needsTables(position.consumer)) {
        boolean isFinalizedOnly =
            replays.isPresent() && replays.get().isFinalizedOnly(position.consumer);
        shouldPrefetchFinalized |= isFinalizedOnly;
        shouldPrefetch |= !isFinalizedOnly;
      }
    }
    deliverToRecipients(event);
    // Without a prefetch, a consumer that is behind waits for one RPC round trip per block.
    if (event instanceof StreamEvent.Batch batch && batch.isFirstEvent()) {
      boolean _ = shouldPrefetch && history.requestTables(batch.slot(), batch.bytes(), false);
      boolean _ =
          shouldPrefetchFinalized && history.requestTables(batch.slot(), batch.bytes(), true);
    }
    if (isLowPriority) {
      replays.ifPresent(activeReplays -> activeReplays.onAppended(event));
    }
  }

  /// Delivers a piece of an incomplete batch to the consumers of this priority that are up to date
  /// and have room for it. The others receive its entries with the batch.
  void offerPiece(StreamEvent.Batch piece, boolean isLowPriority) {
    if (!output.takesPieces()) {
      return;
    }
    List<S> consumers = new ArrayList<>();
    for (Position<S> position : positions.values()) {
      if (position.isLowPriority == isLowPriority
          && output.hasRoom(position.consumer)
          && position.take(piece, log)) {
        consumers.add(position.consumer);
      }
    }
    if (!consumers.isEmpty()) {
      output.deliver(consumers, piece);
    }
  }

  private void addRecipient(Position<S> position, StreamEvent event) {
    position.onDelivered(event);
    SentPieces.Prefix sent = position.pieces.remove(event);
    recipients.computeIfAbsent(sent, _ -> new ArrayList<>()).add(position.consumer);
  }

  private void deliverToRecipients(StreamEvent event) {
    recipients.forEach(
        (sent, consumers) ->
            sent.removeFrom(event).ifPresent(rest -> output.deliver(consumers, rest)));
    recipients.clear();
  }

  private void runTurn() {
    isTurnScheduled.set(false);
    if (deliverTurn(position -> !position.isPaced())) {
      wake();
    }
    if (!isReplayTurnScheduled && positions.values().stream().anyMatch(Position::isPaced)) {
      isReplayTurnScheduled = true;
      history.replayTurns().execute(this::runReplayTurn);
    }
  }

  private void runReplayTurn() {
    isReplayTurnScheduled = false;
    if (deliverTurn(_ -> true)) {
      wake();
    }
  }

  /// Delivers up to one batch or [#MAX_EVENTS_PER_TURN] events, and returns whether more may be
  /// deliverable.
  private boolean deliverTurn(Predicate<Position<S>> isServed) {
    for (int i = 0; i < MAX_EVENTS_PER_TURN; i++) {
      StreamEvent delivered = deliverNext(isServed.and(position -> !position.isLowPriority));
      if (delivered == null) {
        delivered = deliverNext(isServed.and(position -> position.isLowPriority));
      }
      if (delivered == null || delivered instanceof StreamEvent.Batch) {
        return delivered != null;
      }
    }
    return true;
  }

  /// Delivers up to [#MAX_EVENTS_PER_TURN] events to the consumers that are behind but have lost
  /// nothing yet. A burst appends events faster than turns deliver them, and without a ledger their
  /// eviction would disconnect even a consumer that reads promptly.
  void deliverBeforeEviction() {
    Predicate<Position<S>> isInMemory = position -> position.sequence >= log.firstInMemory();
    for (int i = 0; i < MAX_EVENTS_PER_TURN && deliverNext(isInMemory) != null; i++) {}
  }

  /// Delivers the next event of the least recently served consumer that can receive one, both to
  /// that consumer and to all others with room whose next event is the same.
  ///
  /// @param isServed selects the consumers
  /// @return the delivered event; null if none could be delivered
  @SuppressWarnings("ReferenceEquality") // consumers at the same position share one event object
  private @Nullable StreamEvent deliverNext(Predicate<Position<S>> isServed) {
    StreamEvent queuedEvent = null;
    StreamEvent event = null;
    for (Position<S> position : List.copyOf(positions.values())) {
      StreamEvent next = isServed.test(position) ? nextDeliverable(position) : null;
      if (next == null || (event != null && next != queuedEvent)) {
        continue;
      }
      if (event == null) {
        queuedEvent = next;
        event = next instanceof StreamEvent.Evicted evicted ? restore(position, evicted) : next;
      }
      if (event != null) {
        advance(position, next);
        addRecipient(position, event);
        positions.putLast(position.consumer, position);
      }
    }
    if (event != null) {
      deliverToRecipients(event);
    }
    return event;
  }

  /// Returns the next event that the consumer accepts, after skipping those that it does not; null
  /// if no event is available or the consumer has no room.
  private @Nullable StreamEvent nextDeliverable(Position<S> position) {
    StreamEvent next = position.peek(log);
    for (; next != null && !position.accepts(next, output.isOrdered()); next = position.peek(log)) {
      advance(position, next);
    }
    if (!output.hasRoom(position.consumer)) {
      return null;
    }
    position.stalledTicks = 0;
    Optional<Exception> failure = next == null ? Optional.empty() : history.readFailure(next);
    if (failure.isPresent()) {
      failRead(position, failure.get());
      return null;
    }
    return next != null && position.queueGapBefore(next) ? position.peek(log) : next;
  }

  private void advance(Position<S> position, StreamEvent event) {
    position.advance(event);
    if (position.sequence == Position.REPLAYING && position.backlog.isEmpty()) {
      position.releaseBlock();
      replays.ifPresent(Replays::wake);
    }
  }

  /// Reads an evicted batch back from a recent block in memory or from the ledger. Returns null
  /// while the ledger is still reading, storing or repairing the block. Also returns null if the
  /// batch cannot be read back, after skipping the batch, queuing a gap in its place, or removing
  /// the consumer.
  private @Nullable StreamEvent restore(Position<S> position, StreamEvent.Evicted evicted) {
    long slot = evicted.slot();
    Optional<byte[]> bytes = history.live().find(slot).flatMap(block -> block.contents(evicted));
    var stored = new LedgerReads.Loaded(null, /* isRepairing= */ false);
    if (bytes.isEmpty() && position.reads != null) {
      var read = position.reads.block(slot, Optional.empty());
      if (!read.isDone()) {
        return null;
      }
      if (read.isCompletedExceptionally()) {
        failRead(position, read.exceptionNow());
        return null;
      }
      stored = read.join();
      bytes = Optional.ofNullable(stored.block()).flatMap(block -> block.contents(evicted));
    }
    position.awaitsLedger = false;
    if (bytes.isPresent()) {
      position.ledgerWaitTicks = 0;
      return evicted.header().withBytes(bytes.get());
    }
    if (history.stored().isEmpty() && output.onLagged(position.consumer)) {
      stop(position.consumer);
    } else if (position.isRetractedLater(evicted.header(), log)
        || (replays.isPresent() && replays.get().willReplace(position.consumer, stored.block()))) {
      // No gap is needed, because a later event retracts the batch anyway.
      advance(position, evicted);
      position.withholdCompletion(evicted.header());
      wake();
    } else if (stored.isRepairing()) {
      position.ledgerWaitTicks = 0;
    } else if (history.stored().isPresent() && position.ledgerWaitTicks < StoredBlocks.LAG_TICKS) {
      position.awaitsLedger = true;
    } else {
      reportLostBatch(position, evicted);
    }
    return null;
  }

  /// Retracts the block of an unavailable batch, and reports it as lost.
  private void reportLostBatch(Position<S> position, StreamEvent.Evicted evicted) {
    long slot = evicted.slot();
    advance(position, evicted);
    output.deliver(
        List.of(position.consumer),
        new StreamEvent.Dead(
            slot, evicted.header().bankId(), LiveBlocks.ABANDONED, Optional.empty()));
    reportLostBlock(position.consumer, slot);
  }

  /// Makes a gap for `slot` the consumer's next event, and skips the rest of the slot's block.
  public void reportLostBlock(S consumer, long slot) {
    Position<S> position = Objects.requireNonNull(positions.get(consumer));
    var reason = replays.isPresent() ? ChainEntry.Reason.NOT_STORED : ChainEntry.Reason.OVERLOADED;
    position.withholdSlot(slot);
    position.backlog.addFirst(history.gap(slot, slot, reason));
    wake();
  }

  /// Removes a consumer, and reports the failure to the output.
  void fail(Position<S> position, String reason) {
    stop(position.consumer);
    output.failed(position.consumer, reason);
  }

  /// Removes a consumer whose read of the ledger has failed. This is never a gap, because the
  /// blocks may be intact.
  void failRead(Position<S> position, Throwable failure) {
    fail(
        position,
        "cannot read the ledger: " + Objects.requireNonNullElse(failure.getCause(), failure));
  }

  /// Advances the timeouts by one tick, and retries the deliveries that are waiting.
  void tick() {
    boolean isShortOfMemory =
        history.stored().filter(stored -> stored.consumerReads.isShortOfMemory()).isPresent();
    for (Position<S> position : List.copyOf(positions.values())) {
      position.tick(output.isLowPriority(position.consumer), lagSlots(position.consumer), log);
      Optional<String> startFailure = history.startFailure(position.startCheck);
      if (startFailure.isPresent()) {
        stop(position.consumer);
        output.onChainReset(position.consumer, startFailure.get());
      } else if (position.peek(log) == null) {
        if (position.sequence != Position.REPLAYING || isShortOfMemory) {
          position.releaseBlock();
        }
      } else if (output.hasRoom(position.consumer)) {
        wake();
      } else if (history.stored().isEmpty()
          && position.sequence < log.firstInMemory()
          && output.onLagged(position.consumer)) {
        stop(position.consumer);
      } else if (++position.stalledTicks % RELEASE_TICKS == 0 || isShortOfMemory) {
        position.releaseMemory();
      }
    }
    replays.ifPresent(Replays::tick);
  }

  /// The lowest sequence number that a consumer still needs.
  long oldestSequence() {
    long oldest = log.end();
    for (Position<S> position : positions.values()) {
      oldest = Math.min(oldest, position.sequence);
    }
    return oldest;
  }

  /// Moves all consumers to at least `sequence`, so that the log can drop earlier events. A
  /// consumer that would miss events is disconnected or receives a gap, as [Output#onLagged]
  /// decides.
  void skipTo(long sequence) {
    for (Position<S> position : List.copyOf(positions.values())) {
      if (position.sequence >= sequence) {
        continue;
      }
      if (output.onLagged(position.consumer)) {
        stop(position.consumer);
        continue;
      }
      LongSummaryStatistics missedSlots = position.skipTo(sequence, log);
      position.backlog.add(
          history.gap(missedSlots.getMin(), missedSlots.getMax(), ChainEntry.Reason.OVERLOADED));
    }
  }
}
