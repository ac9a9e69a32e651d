package org.vexor.serve.stream.history;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.vexor.runtime.table.LookupTableResolver;
import org.vexor.turbine.entries.LiveBlocks;
import org.vexor.turbine.entries.StreamBlock;
import org.vexor.turbine.entries.StreamEvent;
import org.vexor.turbine.store.ChainEntry;

/// Replays stored blocks to the consumers of one [EventDispatcher]. Each replaying consumer has a
/// [Cursor], which selects one block at a time for the consumer's backlog. Consumers at the same
/// block share its events, so that each event is serialized only once.
final class Replays<S> {
  /// How long to wait for a missing parent while the node verifies finality: five minutes. Normally
  /// the block or a gap is added to the chain sooner.
  private static final int REPAIR_TIMEOUT_TICKS = 300_000 / EventDispatcher.TICK_MS;

  /// How long to wait for a missing block, which may just be arriving out of order, when there is
  /// no finalized chain: five seconds.
  private static final int REORDER_TIMEOUT_TICKS = 5_000 / EventDispatcher.TICK_MS;

  /// How many slots ahead address lookup tables are prefetched.
  private static final int PREFETCH_SLOTS = 64;

  private final EventHistory history;
  private final LiveBlocks live;
  private final StoredBlocks stored;
  private final Output<S> output;
  private final EventDispatcher<S> feed;
  private final Map<S, Cursor<S>> cursors = new LinkedHashMap<>();
  private final AtomicBoolean isScheduled = new AtomicBoolean();

  Replays(EventHistory history, StoredBlocks stored, Output<S> output, EventDispatcher<S> feed) {
    this.history = history;
    this.live = history.live();
    this.stored = stored;
    this.output = output;
    this.feed = feed;
    stored.addListener(this::wake);
  }

  /// Starts a replay; see [EventDispatcher#start(Object, OptionalLong, boolean)] for the
  /// parameters.
  void start(Position<S> position, long firstSlot, boolean isFinalizedOnly) {
    cursors.put(
        position.consumer, new Cursor<>(position, firstSlot, isFinalizedOnly, history, stored));
    wake();
  }

  /// See [EventDispatcher#includeUnfinalized].
  void includeUnfinalized(S consumer) {
    Cursor<S> cursor = cursors.get(consumer);
    if (cursor != null) {
      cursor.includeUnfinalized();
      wake();
    }
  }

  boolean isFinalizedOnly(S consumer) {
    Cursor<S> cursor = cursors.get(consumer);
    return cursor != null && cursor.isFinalizedOnly;
  }

  void stop(S consumer) {
    cursors.remove(consumer);
  }

  /// How many slots the consumer's replay is behind; empty unless the consumer is replaying.
  Optional<Long> lagSlots(S consumer) {
    return Optional.ofNullable(cursors.get(consumer))
        .map(
            cursor -> {
              long targetSlot =
                  cursor.isFinalizedOnly ? history.finalizedSlot() : history.newestSlot();
              return cursor.lastSlot() < 0 ? 0 : Math.max(0, targetSlot - cursor.lastSlot());
            });
  }

  /// Schedules a task on the stream thread that advances all cursors. Thread-safe.
  void wake() {
    if (isScheduled.compareAndSet(false, true)) {
      history.streamThread().execute(this::advanceCursors);
    }
  }

  /// Advances the cursors' timeouts and retries them. Call it every [EventDispatcher#TICK_MS]
  /// milliseconds.
  void tick() {
    for (Cursor<S> cursor : cursors.values()) {
      cursor.waitedTicks += cursor.isWaiting ? 1 : 0;
      wake();
    }
  }

  private void advanceCursors() {
    isScheduled.set(false);
    Map<Cursor.Step.Deliver, Boolean> tablesReadyByBlock = new HashMap<>();
    Map<Cursor.Step.Deliver, List<Cursor<S>>> cursorsByBlock = new LinkedHashMap<>();
    for (Cursor<S> cursor : List.copyOf(cursors.values())) {
      S consumer = cursor.position.consumer;
      if (cursor.isStale()) {
        feed.stop(consumer);
        output.onChainReset(
            consumer, "the cluster restarted at a lower slot; subscribe again without from_slot");
        continue;
      }
      if (!cursor.position.backlog.isEmpty()) {
        continue;
      }
      try {
        switch (cursor.next()) {
          case Cursor.Step.Deliver step -> {
            if (!output.needsTables(consumer)
                || tablesReadyByBlock.computeIfAbsent(
                    step, _ -> requestTables(step.block(), step.finalizedId().isPresent()))) {
              cursorsByBlock.computeIfAbsent(step, _ -> new ArrayList<>()).add(cursor);
            } else {
              awaitTables(cursor, step.block().slot());
            }
          }
          case Cursor.Step.Missing step -> awaitBlocks(cursor, step);
          case Cursor.Step.Live _ -> switchToLive(cursor);
          case Cursor.Step.Wait _ -> {}
        }
      } catch (CompletionException e) {
        feed.failRead(cursor.position, Objects.requireNonNullElse(e.getCause(), e));
      }
    }
    cursorsByBlock.forEach(this::deliver);
  }

  /// Requests the address lookup tables that the block uses and that are not known yet. Returns
  /// true if there is no table to wait for. Thread-safe.
  private boolean requestTables(StreamBlock block, boolean isFinalized) {
    boolean areTablesReady = true;
    for (StreamBlock.Batch batch : block.batches()) {
      areTablesReady &= history.requestTables(block.slot(), batch.bytes(), isFinalized);
    }
    return areTablesReady;
  }

  /// Makes the cursor wait for the lookup tables of the block in `slot`, and fails the consumer
  /// after a timeout. Does not block.
  private void awaitTables(Cursor<S> cursor, long slot) {
    cursor.isWaiting = true;
    if (cursor.waitedTicks > EventHistory.TABLE_TIMEOUT_TICKS) {
      feed.fail(cursor.position, LookupTableResolver.timeoutMessage(slot));
    } else if (cursor.prefetch.isDone()
        && cursor.prefetchedSlot < slot + PREFETCH_SLOTS / 2
        && !live.complete().containsKey(slot)) {
      // Prefetch the tables of later blocks. With one RPC round trip per block, the replay would be
      // slower than the cluster and never catch up.
      long firstSlot = Math.max(slot, cursor.prefetchedSlot) + 1;
      cursor.prefetchedSlot = slot + PREFETCH_SLOTS;
      boolean isFinalized = cursor.isFinalizedOnly;
      cursor.prefetch =
          stored.scan(firstSlot, cursor.prefetchedSlot, block -> requestTables(block, isFinalized));
      for (Cursor<S> other : cursors.values()) {
        if (other.nextSlot == cursor.nextSlot) {
          other.prefetchedSlot = cursor.prefetchedSlot;
        }
      }
    }
  }

  /// Makes the cursor wait for missing blocks, or skips them if they cannot arrive or the wait has
  /// timed out. Does not block.
  private void awaitBlocks(Cursor<S> cursor, Cursor.Step.Missing step) {
    cursor.isWaiting = true;
    boolean hasChain = history.hasFinality();
    long slot = step.gap().lastSlot();
    // Do not time out while the block is arriving or being repaired; both have their own timeouts.
    if (!hasChain && (live.isOpen(slot) || stored.ledger().isBeingRepaired(slot))) {
      cursor.waitedTicks = 0;
    }
    int timeout = hasChain ? REPAIR_TIMEOUT_TICKS : REORDER_TIMEOUT_TICKS;
    if (!step.mayArrive() || cursor.waitedTicks > timeout) {
      skipGap(cursor, step.gap());
    }
  }

  /// Queues a gap event for the consumer, and moves the cursor past the gap.
  private void skipGap(Cursor<S> cursor, ChainEntry.Gap gap) {
    cursor.position.backlog.add(new StreamEvent.Gap(gap, true));
    cursor.settle(gap.lastSlot());
    feed.wake();
  }

  /// Queues a block's events for each cursor's consumer. A finalized block first retracts the
  /// unfinalized blocks that were delivered for earlier slots, because the chain has skipped them.
  private void deliver(Cursor.Step.Deliver step, List<Cursor<S>> blockCursors) {
    StreamBlock block = step.block();
    long slot = block.slot();
    List<StreamEvent> events = live.events(block);
    Optional<StreamEvent> finalized =
        step.finalizedId()
            .map(id -> new StreamEvent.Finalized(slot, live.bankId(slot), block.parent(), id));
    for (Cursor<S> cursor : blockCursors) {
      if (finalized.isPresent()) {
        List.copyOf(cursor.delivered.headMap(slot).keySet())
            .forEach(skippedSlot -> retract(cursor, skippedSlot, LiveBlocks.ABANDONED));
      }
      if (prepareToDeliver(cursor, block)) {
        cursor.position.backlog.addAll(events);
      }
      if (finalized.isPresent()) {
        cursor.position.backlog.add(finalized.get());
        cursor.settle(slot);
      } else {
        cursor.markUnfinalizedDelivered(block);
      }
    }
    feed.wake();
  }

  /// Returns false if the consumer has already received this block. Otherwise it retracts any other
  /// block that the consumer received for the same slot, and returns true.
  private boolean prepareToDeliver(Cursor<S> cursor, StreamBlock block) {
    if (Objects.equals(block.blockhash(), cursor.delivered.get(block.slot()))) {
      return false;
    }
    retract(cursor, block.slot(), LiveBlocks.REPLACED + "blockhash " + block.blockhash());
    return true;
  }

  /// Whether the consumer's replay will replace the block that it has queued for a slot.
  ///
  /// @param stored the ledger's block of that slot, which has an ID if it is finalized
  boolean willReplace(S consumer, @Nullable StreamBlock stored) {
    Cursor<S> cursor = cursors.get(consumer);
    return cursor != null
        && stored != null
        && stored.id().isPresent()
        && cursor.delivered.containsKey(stored.slot())
        && !Objects.equals(stored.blockhash(), cursor.delivered.get(stored.slot()));
  }

  /// Queues a `Dead` event if an unfinalized block was delivered for `slot`.
  private void retract(Cursor<S> cursor, long slot, String reason) {
    if (cursor.delivered.remove(slot) != null) {
      cursor.position.backlog.add(
          new StreamEvent.Dead(slot, live.bankId(slot), reason, Optional.empty()));
      feed.wake();
    }
  }

  private void switchToLive(Cursor<S> cursor) {
    stop(cursor.position.consumer);
    feed.switchToLive(cursor.position, cursor.nextSlot);
  }

  /// Handles a new live event, which may complete or retract a block in a slot that a cursor has
  /// already passed.
  void onAppended(StreamEvent event) {
    if (event instanceof StreamEvent.Dead dead) {
      cursors.values().forEach(cursor -> retract(cursor, dead.slot(), dead.reason()));
    } else if (event instanceof StreamEvent.Completed) {
      live.find(event.slot()).ifPresent(this::onCompleted);
    }
  }

  private void onCompleted(StreamBlock block) {
    for (Cursor<S> cursor : cursors.values()) {
      if (!cursor.isFinalizedOnly && prepareToDeliver(cursor, block)) {
        cursor.rewind(block.slot());
        wake();
      }
    }
  }
}
