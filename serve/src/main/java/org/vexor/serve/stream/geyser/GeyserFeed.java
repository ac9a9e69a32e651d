package org.vexor.serve.stream.geyser;

import io.grpc.Status;
import java.util.List;
import java.util.OptionalLong;
import org.vexor.proto.CommitmentLevel;
import org.vexor.proto.SubscribeRequest;
import org.vexor.proto.SubscribeUpdatePing;
import org.vexor.proto.SubscribeUpdatePong;
import org.vexor.proto.SubscribeUpdateSlot;
import org.vexor.serve.stream.access.AccessControl;
import org.vexor.serve.stream.access.Disconnect;
import org.vexor.serve.stream.grpc.CallSetup;
import org.vexor.serve.stream.grpc.Encoded;
import org.vexor.serve.stream.grpc.GrpcConfig;
import org.vexor.serve.stream.grpc.Outbox;
import org.vexor.serve.stream.grpc.Subscription;
import org.vexor.serve.stream.history.EventHistory;
import org.vexor.turbine.entries.StreamEvent;

/// Serves Yellowstone's `Subscribe` call, which sends the contents of each block in order. At
/// commitment `PROCESSED` it sends blocks as they arrive; at higher commitments it sends only the
/// finalized chain.
final class GeyserFeed extends SubscriberFeed {
  private final boolean withMeta;
  private final WholeBlocks wholeBlocks;
  private final BlockUpdates updates;
  private final FinalitySource finality;

  GeyserFeed(
      EventHistory history, FinalitySource finality, BlockHeights heights, GrpcConfig config) {
    boolean withMeta = config.meta();
    var writer = new TransactionWriter();
    super(
        history,
        (position, transactionIndex, view, accounts, _) ->
            writer.update(position, transactionIndex, view, accounts, withMeta),
        withMeta
            ? TransactionRouter.LoadedAddresses.AWAITED
            : TransactionRouter.LoadedAddresses.OMITTED);
    this.withMeta = withMeta;
    this.finality = finality;
    wholeBlocks = new WholeBlocks(history, feed, router, index, withMeta);
    updates = new BlockUpdates(router, wholeBlocks, heights);
  }

  /// Creates the handler of a new call.
  Subscription<SubscribeRequest> open(Outbox outbox, AccessControl.Permit permit) {
    outbox.onRoom(feed::wake);
    return new Call(outbox, permit);
  }

  @Override
  public boolean isOrdered() {
    return true;
  }

  /// Ends the call. A client library must not retry it, since it would resume at a slot of the old
  /// chain, and wait for that slot without notice.
  @Override
  public void onChainReset(Subscriber subscriber, String reason) {
    subscriber.autoReconnect.onChainReset();
    super.onChainReset(subscriber, reason);
  }

  @Override
  void addUpdates(List<Subscriber> recipients, StreamEvent event) {
    updates.addUpdates(recipients, event);
  }

  @Override
  Encoded.Body slotUpdate(SubscribeUpdateSlot.Builder status) {
    return Updates.body(BlockUpdates.update().setSlot(status));
  }

  @Override
  void tick() {
    super.tick();
    wholeBlocks.tick();
    long slot = history.live().newestSlot();
    if (slot >= 0) {
      finality.failure(slot).ifPresent(this::endFinalizedCalls);
    }
  }

  /// Ends the calls that are waiting for the next finalized block, because finality cannot be
  /// verified. Calls that are still replaying stored blocks continue.
  private void endFinalizedCalls(String reason) {
    for (Subscriber subscriber : subscribers) {
      if (subscriber.isFinalizedOnly
          && !subscriber.hasDeferred()
          && feed.isAtChainEnd(subscriber)) {
        subscriber.outbox.end(
            Disconnect.UNAVAILABLE,
            Status.FAILED_PRECONDITION.withDescription(
                "the node cannot verify finality: %s; use PROCESSED".formatted(reason)));
      }
    }
  }

  private final class Call extends Subscriber implements Subscription<SubscribeRequest> {
    Call(Outbox outbox, AccessControl.Permit permit) {
      super(outbox, permit, index);
      autoReconnect.onHeaders(CallSetup::header);
      outbox.mapFinalStatus(autoReconnect::finalStatus);
    }

    @Override
    public Runnable onRequest(SubscribeRequest request) {
      Filters newFilters =
          filtersOf(request.hasPing(), () -> Filters.of(request, withMeta)).orElse(null);
      if (newFilters == null) {
        return () -> pongIfPinged(request);
      }
      if (request.hasPing() && !newFilters.hasOwnFilter()) {
        throw Status.FAILED_PRECONDITION
            .withDescription(
                "the client library has reconnected with a ping in place of your request; send no pings, or repeat the whole request, with its commitment, in each")
            .asRuntimeException();
      }
      autoReconnect.onRequest(request);
      boolean finalizedOnly = request.getCommitment() != CommitmentLevel.PROCESSED;
      boolean hasLedger = history.stored().isPresent();
      Filters.failIfUnsupported(
          finalizedOnly && !(hasLedger && finality.isConfigured()),
          "CONFIRMED and FINALIZED require a node with --ledger, and --rpc or --rank-map");
      Filters.failIfUnsupported(
          request.hasFromSlot() && !hasLedger, "from_slot requires a node with --ledger");
      Runnable applyFilters = prepareFilters(newFilters);
      return () -> {
        applyFilters.run();
        if (subscribers.add(this) || request.hasFromSlot()) {
          seek(
              request.hasFromSlot() ? OptionalLong.of(request.getFromSlot()) : OptionalLong.empty(),
              finalizedOnly);
        } else if (finalizedOnly != isFinalizedOnly) {
          changeCommitment(finalizedOnly);
        }
        pongIfPinged(request);
      };
    }

    /// Restarts delivery at `fromSlot`. Without a slot, delivery starts at the next finalized block
    /// if `finalizedOnly` is set, and at the next live event otherwise.
    private void seek(OptionalLong fromSlot, boolean finalizedOnly) {
      reset();
      isFinalizedOnly = finalizedOnly;
      isGapless = finalizedOnly || fromSlot.isPresent();
      if (isGapless) {
        blockOrder = new BlockOrder(fromSlot.orElse(0) - 1);
        feed.start(this, fromSlot, finalizedOnly);
      } else {
        long newestSlot = history.live().newestSlot();
        blockOrder = new BlockOrder(newestSlot);
        // After an outage, the newest slot is briefly behind the blocks.
        history.live().completeSlotsAfter(newestSlot).forEach(blockOrder::skip);
        feed.start(this);
      }
    }

    /// Switches between live and finalized blocks without skipping a block. Finalized blocks are
    /// sent whole, from the first slot for which the client has no final status yet.
    private void changeCommitment(boolean finalizedOnly) {
      if (finalizedOnly) {
        seek(OptionalLong.of(Math.min(feed.firstUnsettledSlot(this), firstDeferredSlot())), true);
      } else {
        isFinalizedOnly = false;
        isGapless = false;
        feed.includeUnfinalized(this);
      }
    }

    private void pongIfPinged(SubscribeRequest request) {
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
    public long lagSlots() {
      return feed.lagSlots(this);
    }

    @Override
    public void applied() {
      // Keep only the filters of the latest request in the index.
      removeFromIndex(1);
    }

    @Override
    public Runnable closed() {
      return remove(this);
    }
  }
}
