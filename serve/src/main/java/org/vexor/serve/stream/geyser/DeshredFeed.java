package org.vexor.serve.stream.geyser;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.vexor.proto.SlotStatus;
import org.vexor.proto.SubscribeDeshredRequest;
import org.vexor.proto.SubscribeUpdateDeshred;
import org.vexor.proto.SubscribeUpdateDeshredUpdateParent;
import org.vexor.proto.SubscribeUpdatePing;
import org.vexor.proto.SubscribeUpdatePong;
import org.vexor.proto.SubscribeUpdateSlot;
import org.vexor.serve.stream.access.AccessControl;
import org.vexor.serve.stream.filter.FilterIndex;
import org.vexor.serve.stream.grpc.Encoded;
import org.vexor.serve.stream.grpc.Outbox;
import org.vexor.serve.stream.grpc.Subscription;
import org.vexor.serve.stream.history.LiveBlocks;
import org.vexor.serve.stream.table.KnownTables;
import org.vexor.solana.Hash;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.solana.entry.BlockComponent.UpdateParent;
import org.vexor.turbine.entries.EntryListener;
import org.vexor.turbine.store.ChainEntry;

/// `SubscribeDeshred`: each batch as soon as it is complete, even before an earlier one.
final class DeshredFeed implements EntryListener {
  final TransactionRouter router;
  final List<Subscriber> subscribers = new CopyOnWriteArrayList<>();
  private final FilterIndex<Subscriber.Route> index = new FilterIndex<>();

  DeshredFeed(KnownTables tables) {
    var writer = new TransactionWriter();
    router =
        new TransactionRouter(
            index,
            tables,
            (position, _, view, accounts) -> writer.deshred(position, view, accounts),
            TransactionRouter.LoadedAddresses.IF_KNOWN);
  }

  Subscription<SubscribeDeshredRequest> open(Outbox outbox, AccessControl.Permit permit) {
    return new Call(outbox, permit);
  }

  private final class Call extends Subscriber implements Subscription<SubscribeDeshredRequest> {
    Call(Outbox outbox, AccessControl.Permit permit) {
      super(outbox, permit, index);
    }

    @Override
    public Runnable request(SubscribeDeshredRequest request) {
      Filters next = Filters.of(request);
      if (request.hasPing() && next.count() == 0) {
        return () -> pong(request);
      }
      Runnable install = prepare(next);
      return () -> {
        install.run();
        if (!subscribers.contains(this)) {
          subscribers.add(this);
        }
        pong(request);
      };
    }

    private void pong(SubscribeDeshredRequest request) {
      if (request.hasPing()) {
        outbox.send(
            Encoded.of(
                update()
                    .setPong(SubscribeUpdatePong.newBuilder().setId(request.getPing().getId()))
                    .build()));
      }
    }

    @Override
    public void ping() {
      outbox.send(Encoded.of(update().setPing(SubscribeUpdatePing.getDefaultInstance()).build()));
    }

    @Override
    public void applied() {
      unindex(1);
    }

    @Override
    public Runnable closed() {
      unindex(0);
      return () -> {
        reset();
        subscribers.remove(this);
      };
    }
  }

  private static SubscribeUpdateDeshred.Builder update() {
    return SubscribeUpdateDeshred.newBuilder().setCreatedAt(Updates.now());
  }

  @Override
  public void started(long slot, long parentSlot) {
    send(Updates.slot(slot, SlotStatus.SLOT_FIRST_SHRED_RECEIVED));
  }

  @Override
  public void entries(long slot, int firstIndex, int lastIndex, byte[] bytes, int length) {
    router.route(subscribers, new Position(slot, 0, firstIndex, lastIndex), 0, bytes, length, true);
  }

  @Override
  public void marker(long slot, int firstIndex, int lastIndex, BlockComponent component) {
    if (component instanceof UpdateParent(long parentSlot, Hash parentId)) {
      var message =
          SubscribeUpdateDeshredUpdateParent.newBuilder()
              .setSlot(slot)
              .setUpdateParentFecSetIndex(firstIndex)
              .setParentSlot(parentSlot)
              .setParentBlockId(Updates.bytes(parentId));
      byte[] body = update().setDeshredUpdateParent(message).build().toByteArray();
      subscribers.forEach(subscriber -> subscriber.send(Filters.Topic.UPDATE_PARENT, body));
    }
  }

  @Override
  public void voided(long slot, int beforeIndex) {
    dead(slot, beforeIndex, Updates.parentUpdated(beforeIndex));
  }

  @Override
  public void finished(long slot, Optional<Hash> blockId) {
    seal(slot, Updates.slot(slot, SlotStatus.SLOT_COMPLETED));
  }

  @Override
  public void abandoned(long slot) {
    dead(slot, Integer.MAX_VALUE, LiveBlocks.ABANDONED);
  }

  @Override
  public void replaced(long slot, Hash blockId) {
    dead(slot, Integer.MAX_VALUE, LiveBlocks.REPLACED + blockId);
  }

  @Override
  public void finalized(long slot, Hash blockId) {
    seal(slot, Updates.slot(slot, SlotStatus.SLOT_FINALIZED));
  }

  @Override
  public void gap(ChainEntry.Gap gap) {
    seal(-1, Updates.slot(gap.lastSlot(), SlotStatus.SLOT_DEAD).setDeadError(gap.describe()));
  }

  private void dead(long slot, int beforeShred, String reason) {
    router.retract(subscribers, slot, beforeShred);
    send(Updates.slot(slot, SlotStatus.SLOT_DEAD).setDeadError(reason));
  }

  private void send(SubscribeUpdateSlot.Builder status) {
    byte[] body = update().setSlot(status).build().toByteArray();
    subscribers.forEach(subscriber -> subscriber.send(status.getStatus(), body));
  }

  private void seal(long slot, SubscribeUpdateSlot.Builder status) {
    byte[] body = update().setSlot(status).build().toByteArray();
    subscribers.forEach(
        subscriber ->
            subscriber.afterTransactions(slot, () -> subscriber.send(status.getStatus(), body)));
  }
}
