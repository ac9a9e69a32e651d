package org.vexor.serve.stream.geyser;

import io.grpc.Status;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.vexor.proto.CommitmentLevel;
import org.vexor.proto.SlotStatus;
import org.vexor.proto.SubscribeRequest;
import org.vexor.proto.SubscribeUpdatePing;
import org.vexor.proto.SubscribeUpdatePong;
import org.vexor.serve.stream.access.AccessControl;
import org.vexor.serve.stream.filter.FilterIndex;
import org.vexor.serve.stream.grpc.Encoded;
import org.vexor.serve.stream.grpc.Outbox;
import org.vexor.serve.stream.grpc.Subscription;
import org.vexor.serve.stream.history.BlockEvents;
import org.vexor.serve.stream.history.History;
import org.vexor.serve.stream.history.LiveBlocks;
import org.vexor.serve.stream.history.ReplayOutput;
import org.vexor.serve.stream.history.Replays;
import org.vexor.serve.stream.history.StreamBlock;
import org.vexor.solana.entry.BlockComponent.UpdateParent;
import org.vexor.turbine.store.ChainEntry;

/// `Subscribe`: live events at `PROCESSED`, and a cursor for other commitments and for `from_slot`.
final class GeyserFeed implements BlockEvents, ReplayOutput<Subscriber> {
  private static final System.Logger LOG = System.getLogger(GeyserFeed.class.getName());

  final TransactionRouter router;
  final AtomicLong outOfRange = new AtomicLong();
  final Set<Subscriber> subscribers = new CopyOnWriteArraySet<>();

  private final FilterIndex<Subscriber.Route> index = new FilterIndex<>();
  private final AtomicBoolean hasWarned = new AtomicBoolean();
  private final LiveBlocks live;
  private final BlockUpdates updates;
  private final Optional<Replays<Subscriber>> replays;
  private final boolean hasFinality;

  GeyserFeed(History history, boolean withMeta) {
    live = history.live();
    hasFinality = history.hasFinality();
    var writer = new TransactionWriter();
    router =
        new TransactionRouter(
            index,
            history.tables(),
            (position, at, view, accounts) -> writer.update(position, at, view, accounts, withMeta),
            withMeta
                ? TransactionRouter.LoadedAddresses.AWAITED
                : TransactionRouter.LoadedAddresses.OMITTED);
    updates = new BlockUpdates(live, router);
    live.subscribe(this);
    replays = history.replays(this);
  }

  Subscription<SubscribeRequest> open(Outbox outbox, AccessControl.Permit permit) {
    return new Call(outbox, permit);
  }

  void tick() {
    router.tick();
    replays.ifPresent(Replays::tick);
  }

  private final class Call extends Subscriber implements Subscription<SubscribeRequest> {
    private boolean isFinalizedOnly;

    Call(Outbox outbox, AccessControl.Permit permit) {
      super(outbox, permit, index);
    }

    @Override
    public Runnable request(SubscribeRequest request) {
      Filters next = Filters.of(request);
      if (request.hasPing() && next.count() == 0) {
        return () -> pong(request);
      }
      boolean finalizedOnly = request.getCommitment() != CommitmentLevel.PROCESSED;
      Filters.unsupported(
          finalizedOnly && (replays.isEmpty() || !hasFinality),
          "CONFIRMED and FINALIZED require a node with --ledger, and --rpc or --rank-map");
      Filters.unsupported(
          request.hasFromSlot() && replays.isEmpty(), "from_slot requires a node with --ledger");
      if (request.getTransactionsMap().values().stream().anyMatch(filter -> filter.hasFailed())
          && !hasWarned.getAndSet(true)) {
        LOG.log(
            Level.WARNING,
            "a gRPC subscriber set 'failed: false'; transactions are not executed,"
                + " so it also receives those that fail");
      }
      Runnable install = prepare(next);
      return () -> {
        install.run();
        // A mere change of filters keeps the position.
        if (!subscribers.contains(this)
            || request.hasFromSlot()
            || finalizedOnly != isFinalizedOnly) {
          seek(
              request.hasFromSlot() ? OptionalLong.of(request.getFromSlot()) : OptionalLong.empty(),
              finalizedOnly);
        }
        subscribers.add(this);
        pong(request);
      };
    }

    private void seek(OptionalLong fromSlot, boolean finalizedOnly) {
      stop();
      isFinalizedOnly = finalizedOnly;
      isResumed = fromSlot.isPresent();
      if (isResumed || finalizedOnly) {
        replays.orElseThrow().start(this, fromSlot, finalizedOnly);
      } else {
        liveFrom = 0;
      }
    }

    private void stop() {
      reset();
      replays.ifPresent(all -> all.stop(this));
    }

    private void pong(SubscribeRequest request) {
      if (request.hasPing()) {
        outbox.send(
            Encoded.of(
                BlockUpdates.update()
                    .setPong(SubscribeUpdatePong.newBuilder().setId(request.getPing().getId()))
                    .build()));
      }
    }

    @Override
    public void ping() {
      outbox.send(
          Encoded.of(
              BlockUpdates.update().setPing(SubscribeUpdatePing.getDefaultInstance()).build()));
    }

    @Override
    public void ready() {
      replays.ifPresent(Replays::wake);
    }

    @Override
    public void applied() {
      unindex(1);
    }

    @Override
    public Runnable closed() {
      unindex(0);
      return () -> {
        stop();
        subscribers.remove(this);
      };
    }
  }

  private List<Subscriber> audience(long slot) {
    List<Subscriber> audience = new ArrayList<>();
    for (Subscriber subscriber : subscribers) {
      if (slot >= subscriber.liveFrom && !subscriber.outbox.isEnded()) {
        audience.add(subscriber);
      }
    }
    return audience;
  }

  @Override
  public void started(StreamBlock block) {
    updates.started(audience(block.slot()), block);
  }

  @Override
  public void batch(StreamBlock block, StreamBlock.Batch batch) {
    updates.batch(audience(block.slot()), block, batch, true);
  }

  @Override
  public void parentUpdated(StreamBlock block, UpdateParent update, long clearedBankId) {
    router.retract(audience(block.slot()), block.slot(), Integer.MAX_VALUE);
    updates.parentUpdated(audience(block.slot()), block, update, clearedBankId);
  }

  @Override
  public void completed(StreamBlock block) {
    updates.completed(audience(block.slot()), block);
  }

  @Override
  public void dead(long slot, String reason) {
    router.retract(audience(slot), slot, Integer.MAX_VALUE);
    updates.dead(audience(slot), slot, live.bankId(slot), reason);
  }

  @Override
  public void gap(ChainEntry.Gap gap) {
    List<Subscriber> audience = audience(gap.lastSlot());
    byte[] body =
        BlockUpdates.update()
            .setSlot(
                Updates.slot(gap.lastSlot(), SlotStatus.SLOT_DEAD).setDeadError(gap.describe()))
            .build()
            .toByteArray();
    for (Subscriber subscriber : audience) {
      subscriber.afterTransactions(
          -1,
          () -> {
            subscriber.send(SlotStatus.SLOT_DEAD, body);
            if (subscriber.isResumed) {
              boolean _ = missing(subscriber, gap);
            }
          });
    }
  }

  @Override
  public void finalized(long slot) {
    updates.finalized(audience(slot), slot, live.complete().get(slot));
  }

  @Override
  public void finalized(Subscriber subscriber, StreamBlock block) {
    updates.finalized(List.of(subscriber), block.slot(), block);
  }

  @Override
  public boolean hasRoom(Subscriber subscriber) {
    return !subscriber.outbox.isEnded() && subscriber.outbox.hasRoom();
  }

  @Override
  public boolean needsTables(Subscriber subscriber) {
    return router.needsTables(subscriber);
  }

  @Override
  public void block(List<Subscriber> audience, StreamBlock block) {
    updates.started(audience, block);
    block.batches().forEach(batch -> updates.batch(audience, block, batch, !block.isComplete()));
    if (block.isComplete()) {
      updates.completed(audience, block);
    }
  }

  @Override
  public void retracted(Subscriber subscriber, long slot, String reason) {
    updates.dead(List.of(subscriber), slot, live.bankId(slot), reason);
  }

  @Override
  public boolean missing(Subscriber subscriber, ChainEntry.Gap gap) {
    outOfRange.incrementAndGet();
    subscriber.outbox.end(
        Status.OUT_OF_RANGE.withDescription(
            gap.describe() + "; continue with from_slot " + (gap.lastSlot() + 1)));
    return false;
  }

  @Override
  public void live(Subscriber subscriber, long firstSlot) {
    subscriber.liveFrom = firstSlot;
  }

  @Override
  public void failed(Subscriber subscriber, String reason) {
    subscriber.outbox.end(Status.UNAVAILABLE.withDescription(reason));
  }
}
