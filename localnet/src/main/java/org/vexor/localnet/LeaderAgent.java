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
  private final long pieceNs;
  private final long everybody;
  private long startNs;

  private long slot = 1;
  private boolean isStarted;
  private boolean isMaking;

  private int piece;
  private long firstSentNs;
  private long lastPieceNs;

  /// Written last, so that a reader that sees it also sees all events.
  private volatile boolean finished;

  private volatile boolean starting;

  private volatile long slotNow = 1;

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
    everybody = (1L << cluster.members().size()) - 1;
    pieceNs = options.slotNs() / BlockProducer.PIECES;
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
      lastPieceNs = startNs - pieceNs;
    }
    return work;
  }

  private int lead(long nowNs) {
    if (isMaking) {
      return makePiece(nowNs);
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
    slotNow = slot;
    producer.begin(slot, cluster.leaderOf(slot));
    isMaking = true;
    piece = 0;
    return 1;
  }

  private int makePiece(long nowNs) {
    long dueNs = slotStartNs(slot) + (piece + 1) * pieceNs;
    if (nowNs - dueNs < 0 || nowNs - lastPieceNs < pieceNs / 2) {
      return 0;
    }
    lastPieceNs = nowNs;
    if (piece == 0) {
      firstSentNs = nowNs;
    }
    int leader = cluster.leaderOf(slot);
    producer.nextPiece(shred -> routes.add(leader, shred));
    piece++;
    if (piece == BlockProducer.PIECES) {
      isMaking = false;
      long parent = producer.parentSlot();
      events.accept(
          new SlotEvent.Produced(
              slot, leader, firstSentNs, nowNs, producer.finish(), parent, everybody));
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
    return stopping || slotNow > options.slots() - LAST_SLOTS;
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
