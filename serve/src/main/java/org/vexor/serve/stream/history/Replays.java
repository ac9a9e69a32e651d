package org.vexor.serve.stream.history;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.vexor.serve.stream.table.KnownTables;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.StoreContent;

/// Advances the cursors of one output, each as fast as its subscriber reads. Subscribers at the
/// same block share its rendering. One block is delivered per turn of the event loop.
public final class Replays<S> implements BlockEvents {
  /// The period of [#tick].
  public static final int TICK_MS = 100;

  private static final int TABLE_TIMEOUT_TICKS = 60_000 / TICK_MS;

  /// The finalized chain normally decides first, with the block or with a gap.
  private static final int REPAIR_TIMEOUT_TICKS = 300_000 / TICK_MS;

  private static final int REORDER_TIMEOUT_TICKS = 5_000 / TICK_MS;
  private static final int PREFETCH_SLOTS = 64;

  /// The RPC node is assumed to have processed blocks that are this old.
  private static final int RPC_LAG_SLOTS = 150;

  private final LiveBlocks live;
  private final StoredBlocks stored;
  private final KnownTables tables;
  private final ReplayOutput<S> output;
  private final Executor nextTurn;
  private final LinkedHashMap<S, Cursor<S>> cursors = new LinkedHashMap<>();
  private final AtomicBoolean isScheduled = new AtomicBoolean();

  /// @param nextTurn runs a task on the stream thread, after pending I/O
  public Replays(
      LiveBlocks live,
      StoredBlocks stored,
      KnownTables tables,
      ReplayOutput<S> output,
      Executor nextTurn) {
    this.live = live;
    this.stored = stored;
    this.tables = tables;
    this.output = output;
    this.nextTurn = nextTurn;
    live.subscribe(this);
    stored.subscribe(this::wake);
  }

  /// Starts a subscriber at a slot, or after the last finalized one.
  public void start(S subscriber, OptionalLong fromSlot, boolean isFinalizedOnly) {
    StoreContent ledger = stored.ledger();
    long first =
        fromSlot.orElseGet(
            () -> ledger.finality().last().map(last -> last.lastSlot() + 1).orElse(-1L));
    var cursor = new Cursor<>(subscriber, first, isFinalizedOnly, live, stored);
    cursors.put(subscriber, cursor);
    long oldest = ledger.ceilingSlot(0).orElse(0);
    if (fromSlot.isPresent() && first < oldest && ledger.finality().last().isEmpty()) {
      skip(cursor, new ChainEntry.Gap(first, oldest - 1, ChainEntry.Reason.NOT_STORED));
    }
    wake();
  }

  public void stop(S subscriber) {
    cursors.remove(subscriber);
  }

  /// Schedules a turn. Thread-safe.
  public void wake() {
    if (isScheduled.compareAndSet(false, true)) {
      nextTurn.execute(this::turn);
    }
  }

  /// Advances timeouts and retries whatever waits.
  public void tick() {
    for (Cursor<S> cursor : cursors.values()) {
      cursor.waitedTicks += cursor.isWaiting ? 1 : 0;
      wake();
    }
  }

  private void turn() {
    isScheduled.set(false);
    Map<StreamBlock, Boolean> resolved = new HashMap<>();
    LinkedHashMap<Cursor.Step.Deliver, List<Cursor<S>>> due = new LinkedHashMap<>();
    for (Cursor<S> cursor : List.copyOf(cursors.values())) {
      if (cursor.isStale()) {
        fail(cursor, "the cluster restarted at a lower slot; subscribe again without from_slot");
        continue;
      }
      if (!output.hasRoom(cursor.subscriber)) {
        continue;
      }
      try {
        switch (cursor.next()) {
          case Cursor.Step.Deliver step -> {
            if (!output.needsTables(cursor.subscriber)
                || resolved.computeIfAbsent(step.block(), this::requestTables)) {
              due.computeIfAbsent(step, _ -> new ArrayList<>()).add(cursor);
            } else {
              awaitTables(cursor, step.block().slot());
            }
          }
          case Cursor.Step.Missing step -> awaitBlocks(cursor, step);
          case Cursor.Step.Live _ -> goLive(cursor);
          case Cursor.Step.Wait _ -> {}
        }
      } catch (CompletionException e) {
        fail(cursor, "cannot read the ledger: " + e.getCause());
      }
    }
    if (!due.isEmpty()) {
      deliver(due.firstEntry().getKey(), due.firstEntry().getValue());
      wake();
    }
  }

  /// Requests the block's unknown tables, and returns whether there is nothing to wait for.
  /// Thread-safe.
  private boolean requestTables(StreamBlock block) {
    boolean isOld = block.slot() < live.newestSlot() - RPC_LAG_SLOTS;
    boolean isResolved = true;
    var reader = new EntryBatchReader();
    for (StreamBlock.Batch batch : block.batches()) {
      var _ = reader.wrap(batch.bytes(), 0, batch.bytes().length);
      while (reader.nextEntry()) {
        while (reader.nextTransaction()) {
          isResolved &= !tables.isPending(reader.transaction(), isOld);
        }
      }
    }
    return isResolved;
  }

  private void awaitTables(Cursor<S> cursor, long slot) {
    cursor.isWaiting = true;
    if (cursor.waitedTicks > TABLE_TIMEOUT_TICKS) {
      fail(
          cursor,
          "timeout fetching the lookup tables of slot %d; resume with from_slot".formatted(slot));
    } else if (cursor.prefetch.isDone()
        && cursor.prefetchedSlot < slot + PREFETCH_SLOTS / 2
        && !live.complete().containsKey(slot)) {
      // One RPC round trip per block would be slower than the cluster.
      long first = Math.max(slot, cursor.prefetchedSlot) + 1;
      cursor.prefetchedSlot = slot + PREFETCH_SLOTS;
      cursor.prefetch = stored.scan(first, cursor.prefetchedSlot, this::requestTables);
      for (Cursor<S> other : cursors.values()) {
        if (other.nextSlot == cursor.nextSlot) {
          other.prefetchedSlot = cursor.prefetchedSlot;
        }
      }
    }
  }

  private void awaitBlocks(Cursor<S> cursor, Cursor.Step.Missing step) {
    cursor.isWaiting = true;
    int timeout =
        stored.ledger().finality().last().isPresent()
            ? REPAIR_TIMEOUT_TICKS
            : REORDER_TIMEOUT_TICKS;
    if (!step.mayArrive() || cursor.waitedTicks > timeout) {
      skip(cursor, step.gap());
    }
  }

  private void skip(Cursor<S> cursor, ChainEntry.Gap gap) {
    if (output.missing(cursor.subscriber, gap)) {
      cursor.settle(gap.lastSlot());
      wake();
    } else {
      stop(cursor.subscriber);
    }
  }

  private void fail(Cursor<S> cursor, String reason) {
    stop(cursor.subscriber);
    output.failed(cursor.subscriber, reason);
  }

  private void deliver(Cursor.Step.Deliver step, List<Cursor<S>> group) {
    StreamBlock block = step.block();
    List<S> audience = new ArrayList<>();
    for (Cursor<S> cursor : group) {
      if (step.isFinalized()) {
        List.copyOf(cursor.delivered.headMap(block.slot()).keySet())
            .forEach(skipped -> retract(cursor, skipped, LiveBlocks.ABANDONED));
      }
      if (lacks(cursor, block)) {
        audience.add(cursor.subscriber);
      }
      cursors.putLast(cursor.subscriber, cursor); // round robin
    }
    output.block(audience, block);
    for (Cursor<S> cursor : group) {
      if (step.isFinalized()) {
        output.finalized(cursor.subscriber, block);
        cursor.settle(block.slot());
      } else {
        cursor.deliveredUnfinalized(block);
      }
    }
  }

  /// Whether the subscriber still needs the block. Retracts a different one of the same slot.
  private boolean lacks(Cursor<S> cursor, StreamBlock block) {
    if (Objects.equals(block.blockhash(), cursor.delivered.get(block.slot()))) {
      return false;
    }
    retract(cursor, block.slot(), LiveBlocks.REPLACED + "blockhash " + block.blockhash());
    return true;
  }

  private void retract(Cursor<S> cursor, long slot, String reason) {
    if (cursor.delivered.remove(slot) != null) {
      output.retracted(cursor.subscriber, slot, reason);
    }
  }

  private void goLive(Cursor<S> cursor) {
    stop(cursor.subscriber);
    live.open()
        .tailMap(cursor.nextSlot)
        .values()
        .forEach(block -> output.block(List.of(cursor.subscriber), block));
    output.live(cursor.subscriber, cursor.nextSlot);
  }

  @Override
  public void completed(StreamBlock block) {
    boolean needsTables = false;
    for (Cursor<S> cursor : cursors.values()) {
      needsTables |= output.needsTables(cursor.subscriber);
      if (!cursor.isFinalizedOnly && lacks(cursor, block)) {
        cursor.rewind(block.slot());
        wake();
      }
    }
    if (needsTables) {
      boolean _ = requestTables(block); // so that they are here when it is finalized
    }
  }

  @Override
  public void dead(long slot, String reason) {
    cursors.values().forEach(cursor -> retract(cursor, slot, reason));
  }
}
