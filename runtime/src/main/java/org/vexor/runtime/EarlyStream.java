package org.vexor.runtime;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.vexor.runtime.EarlyTransactions.Gap;
import org.vexor.runtime.EarlyTransactions.Retraction;
import org.vexor.runtime.filter.TransactionFilter;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.supervisor.Worker;
import org.vexor.runtime.table.LookupTableResolver;
import org.vexor.runtime.tvu.IdleMode;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.turbine.entries.EntryStream;
import org.vexor.turbine.entries.LiveBlocks;
import org.vexor.turbine.entries.SentPieces;
import org.vexor.turbine.entries.StreamEvent;
import org.vexor.turbine.entries.StreamLock;
import org.vexor.turbine.store.ChainEntry;

/// The thread of [EarlyTransactions], which turns a node's shreds into calls of an [EarlyRouter].
final class EarlyStream {
  /// How often deferred transactions are retried if no table arrives.
  private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(500);

  private final NodeContext node;
  private final TransactionFilter filter;
  private final EarlyConsumers consumers;
  private final LookupTableResolver tables;
  private final EarlyRouter router;
  private final LiveBlocks blocks;
  private final EntryStream entries;
  private final SentPieces pieces = new SentPieces();

  /// An [EntryStream] submits one task at a time.
  private final AtomicReference<@Nullable Runnable> task = new AtomicReference<>();

  private final AtomicBoolean hasNewTables = new AtomicBoolean();
  private volatile @Nullable Thread thread;
  private long retryDueNs;

  /// Earlier slots, which a node with a ledger backfills, are not delivered.
  private long firstSlot = Long.MAX_VALUE;

  EarlyStream(NodeContext node, TransactionFilter filter, EarlyConsumers consumers) {
    this.node = node;
    this.filter = filter;
    this.consumers = consumers;
    retryDueNs = node.environment().nanoTime();
    tables =
        new LookupTableResolver(
            node.rpcClient().map(client -> new ClusterRpc(client)::addressTablesAt),
            node.environment()::nanoTime);
    router = new EarlyRouter(node, filter, tables, consumers);
    blocks =
        new LiveBlocks(
            this::onEvent, this::onPiece, () -> node.receiver().newestSlot(), /* maxBytes= */ 0);
    var lock = new StreamLock(node.environment()::nanoTime);
    lock.setLendable(false); // a consumer may block
    entries = new EntryStream(blocks, this::submit, lock, Optional.empty());
    node.subscriptions().entries(entries);
    node.supervisor().everySecond(tables::sampleHealth);
    node.supervisor().add(worker());
    tables.onResponse(
        () -> {
          hasNewTables.set(true);
          LockSupport.unpark(thread);
        });
    tables.start();
  }

  private Worker worker() {
    var agent = Worker.agent("early", this::doWork);
    return node.idleMode() == IdleMode.SLEEP
        ? Worker.parking(agent, EarlyStream::park).with(Worker.Policy.CRITICAL)
        : new Worker(agent, node.idleMode().forQueue()::idle, () -> {}, Worker.Policy.CRITICAL);
  }

  /// An interrupt status that a consumer has left would end every wait at once.
  private static void park() {
    boolean _ = Thread.interrupted();
    LockSupport.parkNanos(RETRY_NS);
  }

  private void submit(Runnable next) {
    task.set(next);
    LockSupport.unpark(thread);
  }

  private int doWork() {
    thread = Thread.currentThread();
    int work = 0;
    Runnable next = task.getAndSet(null);
    if (next != null) {
      next.run();
      work++;
    }
    long nowNs = node.environment().nanoTime();
    if (hasNewTables.getAndSet(false) || nowNs - retryDueNs >= 0) {
      retryDueNs = nowNs + RETRY_NS;
      router.retry();
      work++;
    }
    return work;
  }

  private void onPiece(StreamEvent.Batch piece) {
    if (piece.slot() >= firstSlot && pieces.add(piece)) {
      router.route(piece);
    }
  }

  private void onEvent(StreamEvent event) {
    if (firstSlot == Long.MAX_VALUE && event instanceof StreamEvent.Started) {
      firstSlot = blocks.newestSlot();
    }
    if (event.slot() >= firstSlot) {
      deliver(event);
    }
    tables.onEvent(event);
  }

  private void deliver(StreamEvent event) {
    switch (event) {
      case StreamEvent.Batch batch when batch.isFirstEvent() ->
          pieces
              .remove(batch)
              .removeFrom(batch)
              .ifPresent(rest -> router.route((StreamEvent.Batch) rest));
      case StreamEvent.Completed _ -> pieces.clear(event.slot());
      case StreamEvent.ParentUpdated update ->
          router.retract(
              new Retraction(
                  update.slot(), update.firstShred(), "the leader changed the block's parent"));
      case StreamEvent.Dead dead -> {
        pieces.clear(dead.slot());
        router.retract(new Retraction(dead.slot(), Integer.MAX_VALUE, dead.reason()));
      }
      case StreamEvent.Gap(ChainEntry.Gap gap, boolean _) ->
          consumers.gap(
              new Gap(
                  Math.max(gap.firstSlot(), firstSlot),
                  gap.lastSlot(),
                  gap.reason().description()));
      default -> {}
    }
  }

  /// Why the filter's conditions on accounts are stalled; empty if they are not. Thread-safe.
  Optional<Problem> tableProblem() {
    return tables.problem().filter(_ -> filter.dependsOnAccounts());
  }

  /// Thread-safe.
  List<ComponentStatus> status() {
    return Stream.concat(consumers.status(entries.dropped()).stream(), tables.status().stream())
        .toList();
  }

  void close() {
    tables.close();
  }
}
