package org.vexor.localnet;

import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Produces the Tower block of every slot on behalf of its scheduled leader, and broadcasts it in
/// batches over the slot's duration.
///
/// Late batches stay at least half an interval apart, so that receivers are not flooded. A slot
/// that has already ended is skipped and reported. Nothing happens before [#start].
final class LeaderAgent extends Leaders {

  private final ShredRoutes routes;
  private final BlockProducer producer;
  private final Cluster cluster;
  private final LocalnetOptions options;
  private final Consumer<SlotEvent> events;
  private final long batchIntervalNs;
  private final long allNodes;

  private long slot = 1;
  private boolean isProducing;

  private int batch;
  private long firstSentNs;
  private boolean hasSent;
  private long lastBatchNs;

  LeaderAgent(
      ShredRoutes routes,
      BlockProducer producer,
      Cluster cluster,
      LocalnetOptions options,
      LongSupplier clockNs,
      Consumer<SlotEvent> events) {
    super(routes, options.slots(), clockNs);
    this.routes = routes;
    this.producer = producer;
    this.cluster = cluster;
    this.options = options;
    this.events = events;
    allNodes = (1L << cluster.members().size()) - 1;
    batchIntervalNs = options.slotNs() / BlockProducer.BATCHES;
  }

  @Override
  int lead(long nowNs) {
    if (isProducing) {
      return produceBatch(nowNs);
    }
    while (slot <= options.slots() && !isStopping() && nowNs - slotStartNs(slot + 1) >= 0) {
      events.accept(new SlotEvent.Skipped(slot, cluster.leaderOf(slot), nowNs - slotStartNs(slot)));
      slot++;
    }
    if (slot > options.slots() || isStopping()) {
      finish();
      return 1;
    }
    if (nowNs - slotStartNs(slot) < 0) {
      return 0;
    }
    advanceTo(slot);
    producer.begin(slot, cluster.leaderOf(slot));
    isProducing = true;
    batch = 0;
    return 1;
  }

  private int produceBatch(long nowNs) {
    long dueNs = slotStartNs(slot) + (batch + 1) * batchIntervalNs;
    if (nowNs - dueNs < 0 || (hasSent && nowNs - lastBatchNs < batchIntervalNs / 2)) {
      return 0;
    }
    hasSent = true;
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
    return startNs() + (ofSlot - 1) * options.slotNs();
  }
}
