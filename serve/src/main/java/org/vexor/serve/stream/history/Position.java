package org.vexor.serve.stream.history;

import java.util.ArrayDeque;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What one consumer receives next: its backlog, and then the live log from `sequence` on.
final class Position<S> {
  /// The `sequence` of a consumer that follows a [Cursor].
  static final long REPLAYING = Long.MAX_VALUE;

  private static final int MAX_SKIPPED = 4_096;

  final S consumer;

  /// The events of a replayed block, or a gap.
  final ArrayDeque<StreamEvent> backlog = new ArrayDeque<>();

  long sequence = REPLAYING;

  /// Live events of earlier slots were replayed already.
  long firstLiveSlot;

  /// The block of an evicted batch.
  StoredBlocks.@Nullable Load load;

  /// Ticks without room, and ticks spent waiting for the ledger to store a block.
  int stalledTicks;

  int ledgerTicks;
  boolean awaitsLedger;

  /// Slots for which a batch was lost. Their events are withheld until the slot is retracted.
  private final NavigableSet<Long> skipped = new TreeSet<>();

  private final NavigableSet<Long> incompleteBanks = new TreeSet<>();

  Position(S consumer) {
    this.consumer = consumer;
  }

  void skip(long slot) {
    skipped.add(slot);
    if (skipped.size() > MAX_SKIPPED) {
      skipped.pollFirst();
    }
  }

  /// Withholds the completion of a block, because one of its retracted batches was skipped.
  void withholdEnd(StreamEvent.Batch batch) {
    incompleteBanks.add(batch.bankId());
    if (incompleteBanks.size() > MAX_SKIPPED) {
      incompleteBanks.pollFirst();
    }
  }

  /// Drops the batches that only this consumer keeps in memory.
  void release() {
    load = null;
    for (int left = backlog.size(); left > 0; left--) {
      backlog.add(StreamEvent.Evicted.of(backlog.remove()));
    }
  }

  /// Whether its next event is to be delivered to the consumer, rather than skipped.
  boolean accepts(StreamEvent event, boolean isOrdered) {
    if (backlog.isEmpty() && event.slot() < firstLiveSlot) {
      return false;
    }
    return switch (event) {
      case StreamEvent.Dead _, StreamEvent.Gap _ -> true;
      case StreamEvent.Evicted evicted -> accepts(evicted.header(), isOrdered);
      case StreamEvent.Batch batch when isOrdered ? batch.firstEntry() < 0 : !batch.isArrival() ->
          false;
      case StreamEvent.Completed block when incompleteBanks.contains(block.bankId()) -> false;
      default -> skipped.isEmpty() || !skipped.contains(event.slot());
    };
  }

  /// The next event; null if no event is available.
  @Nullable StreamEvent peek(EventLog log) {
    return backlog.isEmpty() && sequence < log.end() ? log.get(sequence) : backlog.peek();
  }

  /// Moves past the next event.
  void advance(StreamEvent event) {
    if (backlog.poll() == null) {
      sequence++;
    }
    if (event instanceof StreamEvent.Dead dead) {
      skipped.remove(dead.slot());
      incompleteBanks.remove(dead.bankId());
    }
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
}
