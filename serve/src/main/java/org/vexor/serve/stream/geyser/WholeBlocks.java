package org.vexor.serve.stream.geyser;

import com.google.common.collect.MapMaker;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.Supplier;
import org.vexor.proto.SubscribeUpdateBlockMeta;
import org.vexor.runtime.filter.FilterIndex;
import org.vexor.runtime.table.LookupTableResolver;
import org.vexor.serve.stream.grpc.Encoded;
import org.vexor.serve.stream.grpc.Outbox;
import org.vexor.serve.stream.history.EventDispatcher;
import org.vexor.serve.stream.history.EventHistory;
import org.vexor.turbine.entries.StreamEvent;

/// Serves the `blocks` filters of `Subscribe`: collects the batches of each block, and sends one
/// `block` update for each filter when the block is complete. A call whose updates need an unknown
/// lookup table pauses until the table arrives. The updates of a large block are built only when
/// there is memory for them, first in, first out. Confined to the stream thread.
final class WholeBlocks {
  /// The sequence number under which a whole block is deferred; no transaction has it.
  private static final long BLOCK_SEQUENCE = -1;

  /// A complete block, and the calls to which it has not been sent yet.
  static final class Job {
    private final SubscribeUpdateBlockMeta meta;
    private final List<StreamEvent.Batch> batches;
    private final List<Subscriber> recipients;
    private final long bytes;
    private int waitedTicks;

    private Job(
        SubscribeUpdateBlockMeta meta,
        List<StreamEvent.Batch> batches,
        List<Subscriber> recipients,
        long bytes) {
      this.bytes = bytes;
      this.meta = meta;
      this.batches = batches;
      this.recipients = new ArrayList<>(recipients);
    }
  }

  private final EventHistory history;
  private final EventDispatcher<Subscriber> feed;
  private final TransactionRouter router;
  private final BlockWriter writer;
  private final List<Job> waitingJobs = new ArrayList<>();
  private long lastTablesRevision;

  /// The waiting jobs that lack memory, oldest first.
  private final SequencedSet<Job> memoryQueue = new LinkedHashSet<>();

  /// The wrapper of each batch's bytes, by array identity, for as long as a call keeps the batch.
  private final Map<byte[], Encoded.Body> contents =
      new MapMaker().weakKeys().weakValues().makeMap();

  WholeBlocks(
      EventHistory history,
      EventDispatcher<Subscriber> feed,
      TransactionRouter router,
      FilterIndex<Subscriber.Route> index,
      boolean withMeta) {
    this.history = history;
    this.feed = feed;
    this.router = router;
    writer = new BlockWriter(index, history.tables(), router.unresolved, withMeta);
  }

  /// Keeps a batch for those of `subscribers` that have a block filter.
  void addBatch(List<Subscriber> subscribers, StreamEvent.Batch batch) {
    for (int i = 0; i < subscribers.size(); i++) {
      Subscriber subscriber = subscribers.get(i);
      if (!subscriber.blockRoutes.isEmpty()) {
        subscriber.openBlocks.add(
            batch, contents.computeIfAbsent(batch.bytes(), Encoded.Body::new));
      }
    }
  }

  /// Sends a complete block to those of `subscribers` that have a block filter, or defers it. If
  /// their filters are newer than the block's first batch and the block is no longer in memory,
  /// they get a gap instead.
  ///
  /// @return the subscribers that get no gap
  List<Subscriber> send(
      List<Subscriber> subscribers,
      StreamEvent.Completed block,
      Supplier<SubscribeUpdateBlockMeta> meta) {
    List<Subscriber> recipients =
        subscribers.stream().filter(subscriber -> !subscriber.blockRoutes.isEmpty()).toList();
    if (recipients.isEmpty()) {
      return subscribers;
    }
    List<StreamEvent.Batch> batches =
        recipients.stream()
            .map(subscriber -> subscriber.openBlocks.batches(block.slot()))
            .filter(kept -> kept.size() == block.batches())
            .findAny()
            .orElseGet(() -> history.live().batches(block));
    if (batches.size() != block.batches()) {
      recipients.forEach(subscriber -> feed.reportLostBlock(subscriber, block.slot()));
      return subscribers.stream().filter(subscriber -> subscriber.blockRoutes.isEmpty()).toList();
    }
    sendOrDefer(recipients, meta.get(), batches);
    return subscribers;
  }

  private void sendOrDefer(
      List<Subscriber> subscribers,
      SubscribeUpdateBlockMeta meta,
      List<StreamEvent.Batch> batches) {
    long bytes = batches.stream().mapToLong(batch -> batch.bytes().length).sum();
    boolean isLarge = subscribers.getFirst().outbox.isLargeBlock(bytes);
    Map<Object, List<Subscriber>> groups = new LinkedHashMap<>();
    for (Subscriber subscriber : subscribers) {
      Object key = isLarge ? selections(subscriber) : router.blocksNeedTables(subscriber);
      groups.computeIfAbsent(key, _ -> new ArrayList<>()).add(subscriber);
    }
    for (List<Subscriber> recipients : groups.values()) {
      var job = new Job(meta, batches, recipients, bytes);
      if (!trySend(job)) {
        waitingJobs.add(job);
        for (Subscriber subscriber : recipients) {
          subscriber.awaitedBlock = job;
          subscriber.defer(meta.getSlot(), BLOCK_SEQUENCE);
        }
      }
    }
  }

  /// Returns a key that is equal only for subscribers whose block filters select the same contents.
  private static List<?> selections(Subscriber subscriber) {
    return subscriber.filters.blocks.values().stream()
        .map(
            each ->
                each.transactions().dependsOnAccounts()
                    ? each
                    : List.of(each.includesTransactions(), each.includesEntries()))
        .toList();
  }

  /// Sends the job's updates, unless it must wait for memory or a lookup table, and returns whether
  /// it did.
  private boolean trySend(Job job) {
    Outbox outbox = job.recipients.getFirst().outbox;
    if (outbox.isLargeBlock(job.bytes)) {
      memoryQueue.add(job);
      if (!memoryQueue.getFirst().equals(job) || !outbox.admitsLargeBlock(job.bytes)) {
        job.waitedTicks = 0;
        return false;
      }
      memoryQueue.remove(job);
    }
    boolean shouldResolve = job.recipients.stream().anyMatch(router::blocksNeedTables);
    return writer.send(job.meta, job.batches, job.recipients, shouldResolve);
  }

  /// Retries the deferred blocks, and ends the calls that have waited too long. Call it every
  /// `EventDispatcher.TICK_MS` milliseconds.
  void tick() {
    long tablesRevision = history.tables().revision();
    boolean haveTablesChanged = tablesRevision != lastTablesRevision;
    lastTablesRevision = tablesRevision;
    waitingJobs.removeIf(
        job ->
            (++job.waitedTicks % TransactionRouter.RETRY_TICKS == 0
                    || haveTablesChanged
                    || memoryQueue.contains(job))
                && retry(job));
  }

  /// Tries to send a deferred block, and returns whether the job is finished.
  private boolean retry(Job job) {
    long slot = job.meta.getSlot();
    job.recipients.removeIf(subscriber -> !job.equals(subscriber.awaitedBlock));
    if (job.recipients.isEmpty()) {
      memoryQueue.remove(job);
      return true;
    }
    if (trySend(job)) {
      for (Subscriber subscriber : job.recipients) {
        subscriber.awaitedBlock = null;
        subscriber.removeDeferred(slot, BLOCK_SEQUENCE);
        subscriber.runHeldActions();
        subscriber.outbox.flush();
      }
      return true;
    }
    boolean isExpired = job.waitedTicks >= EventHistory.TABLE_TIMEOUT_TICKS;
    if (isExpired) {
      job.recipients.forEach(each -> each.fail(LookupTableResolver.timeoutMessage(slot)));
    }
    return isExpired;
  }
}
