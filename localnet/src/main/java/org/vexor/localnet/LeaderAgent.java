package org.vexor.localnet;

import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Produces the Tower block of every slot on behalf of its scheduled leader, and broadcasts it in
/// batches over the slot's duration.
///
/// Late batches stay at least half an interval apart, so that receivers are not flooded. A slot
/// that has already ended is skipped and reported. Nothing happens before [#start].
final class LeaderAgent implements Leaders {
  /// Transactions sent in this many final slots may arrive too late.
  private static final int LAST_SLOTS = 2;

  private final ShredRoutes routes;
  private final BlockProducer producer;
  private final Cluster cluster;
  private final LocalnetOptions options;
  private final LongSupplier clockNs;
  private final Consumer<SlotEvent> events;
  private final long batchIntervalNs;
  private final long allNodes;
  private long startNs;

  private long slot = 1;
  private boolean isStarted;
  private boolean isProducing;

  private int batch;
  private long firstSentNs;
  private long lastBatchNs;

  /// Written last, so that a reader that sees it also sees all events.
  private volatile boolean finished;

  private volatile boolean starting;

  private volatile long currentSlot = 1;

  private volatile boolean stopping;

  LeaderAgent(
      ShredRoutes routes,
      BlockProducer producer,
      Cluster cluster,
      LocalnetOptions options,
      LongSupplier clockNs,
      Consumer<SlotEvent> events) {
    this.routes = routes;
    this.producer = producer;
    this.cluster = cluster;
    this.options = options;
    this.clockNs = clockNs;
    this.events = events;
    allNodes = (1L << cluster.members().size()) - 1;
    batchIntervalNs = options.slotNs() / BlockProducer.BATCHES;
  }

  @Override
  public int doWork() {
    int work = routes.doWork();
    if (finished || !routes.isDone()) {
      return work;
    }
    if (isStarted || stopping) {
      return work + lead(clockNs.getAsLong());
    }
    if (starting) {
      isStarted = true;
      startNs = clockNs.getAsLong();
      lastBatchNs = startNs - batchIntervalNs;
    }
    return work;
  }

  private int lead(long nowNs) {
    if (isProducing) {
      return produceBatch(nowNs);
    }
    while (slot <= options.slots() && !stopping && nowNs - slotStartNs(slot + 1) >= 0) {
      events.accept(new SlotEvent.Skipped(slot, cluster.leaderOf(slot), nowNs - slotStartNs(slot)));
      slot++;
    }
    if (slot > options.slots() || stopping) {
      finished = true;
      return 1;
    }
    if (nowNs - slotStartNs(slot) < 0) {
      return 0;
    }
    currentSlot = slot;
    producer.begin(slot, cluster.leaderOf(slot));
    isProducing = true;
    batch = 0;
    return 1;
  }

  private int produceBatch(long nowNs) {
    long dueNs = slotStartNs(slot) + (batch + 1) * batchIntervalNs;
    if (nowNs - dueNs < 0 || nowNs - lastBatchNs < batchIntervalNs / 2) {
      return 0;
    }
    lastBatchNs = nowNs;
    if (batch == 0) {
      firstSentNs = nowNs;
    }
    int leader = cluster.leaderOf(slot);
    producer.nextBatch(shred -> routes.add(leader, shred));
    batch++;
    if (batch == BlockProducer.BATCHES) {
      isProducing = false;
      long parent = producer.parentSlot();
      events.accept(
          new SlotEvent.Produced(
              slot, leader, firstSentNs, nowNs, producer.finish(), parent, allNodes));
      slot++;
    }
    return 1;
  }

  private long slotStartNs(long ofSlot) {
    return startNs + (ofSlot - 1) * options.slotNs();
  }

  @Override
  public void start() {
    starting = true;
  }

  @Override
  public void stop() {
    stopping = true;
  }

  @Override
  public boolean isEnding() {
    return stopping || currentSlot > options.slots() - LAST_SLOTS;
  }

  @Override
  public boolean isFinished() {
    return finished;
  }

  @Override
  public void onClose() {
    routes.close();
  }

  @Override
  public String roleName() {
    return "leader";
  }
}
