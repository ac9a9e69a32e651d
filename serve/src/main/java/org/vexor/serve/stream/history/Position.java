package org.vexor.serve.stream.history;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.LongSummaryStatistics;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.vexor.base.BoundedMaps;
import org.vexor.turbine.entries.FutureSlotCheck;
import org.vexor.turbine.entries.LiveBlocks;
import org.vexor.turbine.entries.SentPieces;
import org.vexor.turbine.entries.StreamBlock;
import org.vexor.turbine.entries.StreamEvent;
import org.vexor.turbine.store.ChainEntry;

/// One consumer's position in the event stream. The consumer first receives the events in its
/// `backlog`, and then those of the live event log from `sequence` on.
final class Position<S> {
  /// The value of `sequence` while the consumer replays stored blocks through a [Cursor], and so
  /// reads nothing from the live log.
  static final long REPLAYING = Long.MAX_VALUE;

  /// The maximum size of `withheldSlots` and of `incompleteBankIds`; the lowest entry is dropped
  /// first.
  private static final int MAX_SET_SIZE = 4_096;

  /// A consumer up to this far behind is live, since finality can advance by several slots at once.
  private static final int MAX_LIVE_LAG_SLOTS = 8;

  /// A replay of normal priority is paced only while it runs at least this many times as fast as
  /// the cluster.
  private static final int MIN_REPLAY_SPEED = 2;

  /// The number of batches by which a replay may fall short of that speed: about half a second.
  private static final int MAX_OWED_BATCHES = 64;

  final S consumer;
  final Coverage coverage;
  final FutureSlotCheck startCheck;
  final SentPieces pieces = new SentPieces();

  /// The events to deliver before those of the live log: the events of replayed blocks, gaps and
  /// retractions.
  final ArrayDeque<StreamEvent> backlog = new ArrayDeque<>();

  /// The sequence number of the consumer's next event in the live log.
  long sequence = REPLAYING;

  /// Live events of slots below this one are skipped, because those slots were replayed or reported
  /// as a gap, or precede the slot that the consumer named.
  long firstLiveSlot;

  /// The slot at which the consumer's stream begins; gaps that end before it do not affect the
  /// consumer. It starts as the newest slot when the consumer subscribed to live events (0 for a
  /// replay), and is lowered if the consumer then reaches a block of a lower slot.
  long joinedSlot;

  /// The consumer's reads of the ledger, and the block that it holds. Null without a ledger.
  final LedgerReads.@Nullable Holder reads;

  /// The number of timer ticks ([EventDispatcher#TICK_MS] milliseconds each) for which the consumer
  /// has had no room for events.
  int stalledTicks;

  /// The number of timer ticks spent waiting for the ledger to store a block.
  int ledgerWaitTicks;

  /// Whether the consumer is far behind and reads from the ledger, as of the last timer tick.
  boolean isReplay;

  /// See [Output#isLowPriority]; as of the last timer tick.
  boolean isLowPriority;

  private int owedBatches;

  /// Whether the consumer is waiting for the ledger to store a block.
  boolean awaitsLedger;

  /// The slots in which this consumer lost events. Their further events, except gaps, are withheld
  /// until a `Dead` event retracts the slot.
  private final NavigableSet<Long> withheldSlots = new TreeSet<>();

  /// The bank IDs (block versions) whose `Completed` event is withheld; see [#withholdCompletion].
  private final NavigableSet<Long> incompleteBankIds = new TreeSet<>();

  /// Creates a position; see [Coverage] for `firstSlot` and `isNamed`.
  Position(S consumer, EventHistory history, long firstSlot, boolean isNamed) {
    reads =
        history
            .stored()
            .map(stored -> stored.consumerReads.new Holder(() -> isLowPriority))
            .orElse(null);
    this.consumer = consumer;
    coverage = new Coverage(history.live(), firstSlot, isNamed);
    startCheck = new FutureSlotCheck(isNamed ? firstSlot : -1);
  }

  /// Queues what a node without a ledger has from `firstSlot` on, except the open blocks: the
  /// newest run of consecutive unfinalized blocks, after a gap for the slots before that run. Sets
  /// `firstLiveSlot` to the slot after the gap.
  void replayFromMemory(LiveBlocks live, long firstSlot) {
    long lastMissingSlot = Math.max(live.newestSlot(), live.finalizedSlot());
    while (lastMissingSlot > live.finalizedSlot() && live.find(lastMissingSlot).isPresent()) {
      lastMissingSlot--;
    }
    Optional.ofNullable(coverage.gapUpTo(lastMissingSlot)).ifPresent(backlog::add);
    firstLiveSlot = Math.max(firstSlot, lastMissingSlot + 1);
    queueBlocks(live, live.complete().tailMap(firstLiveSlot).values());
  }

  void queueBlocks(LiveBlocks live, Collection<StreamBlock> blocks) {
    blocks.forEach(block -> backlog.addAll(live.events(block)));
  }

  /// Whether the consumer's next event waits for a paced turn.
  boolean isPaced() {
    return isReplay && (isLowPriority || owedBatches < MAX_OWED_BATCHES);
  }

  /// Updates `isReplay`.
  void classify(long lagSlots, EventLog log) {
    isReplay =
        reads != null
            && (sequence == REPLAYING || sequence < log.firstInMemory())
            && lagSlots > MAX_LIVE_LAG_SLOTS;
  }

  void onAppended(StreamEvent event) {
    if (event instanceof StreamEvent.Batch batch && batch.isFirstEvent()) {
      owedBatches = isReplay ? Math.min(owedBatches + MIN_REPLAY_SPEED, 2 * MAX_OWED_BATCHES) : 0;
    }
  }

  void onDelivered(StreamEvent event) {
    coverage.record(event);
    if (event instanceof StreamEvent.Batch) {
      owedBatches = Math.max(0, owedBatches - 1);
    }
  }

  void withholdSlot(long slot) {
    BoundedMaps.addEvictingLowest(withheldSlots, slot, MAX_SET_SIZE);
  }

  /// Skips the live events before `newSequence`, and returns the range of their slots.
  LongSummaryStatistics skipTo(long newSequence, EventLog log) {
    var slots = new LongSummaryStatistics();
    for (; sequence < newSequence; sequence++) {
      StreamEvent event = log.get(sequence);
      slots.accept(event instanceof StreamEvent.Gap gap ? gap.gap().firstSlot() : event.slot());
      slots.accept(event.slot());
      withholdSlot(event.slot());
      pieces.clear(event.slot());
    }
    return slots;
  }

  /// Withholds the `Completed` event of the batch's block. Used when the batch was not delivered
  /// because a later event retracts it.
  void withholdCompletion(StreamEvent.Batch batch) {
    BoundedMaps.addEvictingLowest(incompleteBankIds, batch.bankId(), MAX_SET_SIZE);
  }

  /// Drops the held block and the contents of the batches in the backlog, to free memory. They are
  /// read back when needed.
  void releaseMemory() {
    releaseBlock();
    for (int remaining = backlog.size(); remaining > 0; remaining--) {
      backlog.add(StreamEvent.Evicted.of(backlog.remove()));
    }
  }

  void releaseBlock() {
    if (reads != null) {
      reads.releaseBlock();
    }
  }

  /// Whether `event`, which must be the next one, is delivered to the consumer rather than skipped.
  ///
  /// @param isOrdered whether the consumer takes batches in block order rather than on arrival
  boolean accepts(StreamEvent event, boolean isOrdered) {
    if (backlog.isEmpty() && event.slot() < firstLiveSlot) {
      return false;
    }
    return switch (event) {
      case StreamEvent.Dead _, StreamEvent.Gap _ -> true;
      case StreamEvent.Evicted evicted -> accepts(evicted.header(), isOrdered);
      case StreamEvent.Batch batch
          when isOrdered ? batch.firstEntry() < 0 : !batch.isFirstEvent() ->
          false;
      case StreamEvent.Completed block when incompleteBankIds.contains(block.bankId()) -> false;
      default ->
          !coverage.isBeforeChain(event.slot())
              && (withheldSlots.isEmpty() || !withheldSlots.contains(event.slot()));
    };
  }

  /// The next event; null if no event is available.
  @Nullable StreamEvent peek(EventLog log) {
    return backlog.isEmpty() && sequence < log.end() ? log.get(sequence) : backlog.peek();
  }

  /// Queues the gap that must precede `event`, the next event, if there is one; see [Coverage]. If
  /// `event` is a gap that begins before `firstLiveSlot`, its remainder is queued in its place.
  boolean queueGapBefore(StreamEvent event) {
    if (event instanceof StreamEvent.Gap(var range, boolean isInOrder)
        && range.firstSlot() < firstLiveSlot
        && range.lastSlot() >= firstLiveSlot) {
      advance(event);
      backlog.addFirst(
          new StreamEvent.Gap(
              new ChainEntry.Gap(firstLiveSlot, range.lastSlot(), range.reason()), isInOrder));
      return true;
    }
    StreamEvent.Gap gap = coverage.gapBefore(event);
    if (gap != null) {
      backlog.addFirst(gap);
    }
    return gap != null;
  }

  /// Moves past the next event, which the caller passes as `event`.
  void advance(StreamEvent event) {
    if (backlog.poll() == null) {
      sequence++;
    }
    switch (event) {
      case StreamEvent.Started _, StreamEvent.Batch _, StreamEvent.Evicted _ ->
          joinedSlot = Math.min(joinedSlot, event.slot());
      case StreamEvent.Dead dead -> {
        withheldSlots.remove(dead.slot());
        incompleteBankIds.remove(dead.bankId());
        pieces.clear(dead.slot());
      }
      case StreamEvent.Completed _ -> pieces.clear(event.slot());
      default -> {}
    }
  }

  /// Records a piece as sent if the consumer has received all earlier events and pieces, and
  /// returns whether it has.
  boolean take(StreamEvent.Batch piece, EventLog log) {
    boolean isTaken =
        sequence == log.end() && backlog.isEmpty() && accepts(piece, false) && pieces.add(piece);
    if (isTaken) {
      joinedSlot = Math.min(joinedSlot, piece.slot());
    }
    return isTaken;
  }

  /// Whether a later event retracts the batch.
  boolean isRetractedLater(StreamEvent.Batch batch, EventLog log) {
    return Stream.concat(backlog.stream(), LongStream.range(sequence, log.end()).mapToObj(log::get))
        .anyMatch(
            event ->
                event.slot() == batch.slot()
                    && (event instanceof StreamEvent.Dead
                        || (event instanceof StreamEvent.ParentUpdated update
                            && batch.firstShred() < update.firstShred())));
  }

  /// See [EventDispatcher#firstUnsettledSlot].
  long firstUnsettledSlot(EventLog log) {
    long slot = coverage.firstUnsettledSlot();
    StreamEvent next = peek(log);
    return slot < 0 && next != null ? next.slot() : slot;
  }

  /// Updates the priority, and advances the wait for the ledger by one tick.
  void tick(boolean hasLowPriority, long lagSlots, EventLog log) {
    if (reads != null) {
      reads.refresh(awaitsLedger);
    }
    isLowPriority = hasLowPriority;
    classify(lagSlots, log);
    ledgerWaitTicks += awaitsLedger ? 1 : 0;
  }
}
