package org.vexor.serve.stream.geyser;

import io.grpc.Status;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.vexor.proto.SlotStatus;
import org.vexor.proto.SubscribeUpdateSlot;
import org.vexor.runtime.filter.FilterIndex;
import org.vexor.serve.stream.access.Disconnect;
import org.vexor.serve.stream.grpc.Encoded;
import org.vexor.serve.stream.history.EventDispatcher;
import org.vexor.serve.stream.history.EventHistory;
import org.vexor.serve.stream.history.Output;
import org.vexor.turbine.entries.StreamEvent;
import org.vexor.turbine.store.ChainEntry;

/// The base class of the feeds for Yellowstone's `Subscribe` and `SubscribeDeshred` calls. It
/// implements filtering, flow control and the reporting of gaps.
abstract class SubscriberFeed implements Output<Subscriber> {
  final Set<Subscriber> subscribers = ConcurrentHashMap.newKeySet();

  /// The number of calls that were ended with the slot to continue from after a gap.
  final AtomicLong outOfRangeCount = new AtomicLong();

  final FilterIndex<Subscriber.Route> index = new FilterIndex<>();
  final EventHistory history;
  final TransactionRouter router;
  final EventDispatcher<Subscriber> feed;

  SubscriberFeed(
      EventHistory history,
      TransactionRouter.Format format,
      TransactionRouter.LoadedAddresses loadedAddresses) {
    this.history = history;
    router = new TransactionRouter(index, history.tables(), format, loadedAddresses);
    feed = history.feed(this);
  }

  /// Adds an event's updates to the subscribers' outboxes.
  abstract void addUpdates(List<Subscriber> recipients, StreamEvent event);

  /// Returns this feed's serialized update message for a slot status.
  abstract Encoded.Body slotUpdate(SubscribeUpdateSlot.Builder status);

  @Override
  public final void deliver(List<Subscriber> recipients, StreamEvent event) {
    if (event instanceof StreamEvent.Gap gap) {
      deliverGap(recipients, gap);
    } else {
      addUpdates(recipients, event);
    }
    for (int i = 0; i < recipients.size(); i++) {
      recipients.get(i).outbox.flush();
    }
  }

  /// Reports a gap to each recipient, or ends its call, once its earlier transactions have been
  /// sent.
  private void deliverGap(List<Subscriber> recipients, StreamEvent.Gap event) {
    ChainEntry.Gap gap = event.gap();
    Encoded.Body body =
        slotUpdate(Updates.slot(gap.lastSlot(), SlotStatus.SLOT_DEAD).setDeadError(gap.describe()));
    for (Subscriber subscriber : recipients) {
      subscriber.openBlocks.remove(gap.firstSlot(), gap.lastSlot());
      subscriber.isPaused = true;
      subscriber.afterTransactions(
          gap.lastSlot(),
          /* isRetractable= */ false,
          () -> {
            subscriber.isPaused = false;
            if (!sendGap(subscriber, gap, body)) {
              endIfGapIsFatal(subscriber, event);
            } else {
              subscriber.blockOrder.onGap(gap.firstSlot(), gap.lastSlot());
            }
          });
    }
  }

  /// Sends the `SLOT_DEAD` update of a gap if the call can continue after it, and returns whether
  /// it reaches the application.
  private static boolean sendGap(Subscriber subscriber, ChainEntry.Gap gap, Encoded.Body body) {
    if ((subscriber.isGapless || !subscriber.filters.reportsGaps())
        && !subscriber.autoReconnect.retriesEveryStatus()) {
      return false;
    }
    subscriber.outbox.add(new Encoded(subscriber.filters.allNames(), body));
    boolean mayBeHidden = subscriber.autoReconnect.mayHideDead(gap.lastSlot());
    subscriber.autoReconnect.onDead(gap.lastSlot());
    return !mayBeHidden;
  }

  /// Ends a call to which the gap was not reported, if its stream must be free of gaps or the gap
  /// affects it.
  private void endIfGapIsFatal(Subscriber subscriber, StreamEvent.Gap event) {
    ChainEntry.Gap gap = event.gap();
    if (subscriber.isGapless && event.isInOrder()) {
      outOfRangeCount.incrementAndGet();
      subscriber.outbox.end(
          Disconnect.GAP,
          Status.OUT_OF_RANGE.withDescription(
              gap.describe() + "; continue with from_slot " + (gap.lastSlot() + 1)));
    } else if (subscriber.isGapless || feed.isAffected(subscriber, gap)) {
      subscriber.autoReconnect.onFatalGap(gap.firstSlot());
      subscriber.outbox.end(Disconnect.GAP, Status.UNAVAILABLE.withDescription(gap.describe()));
    }
  }

  /// Whether the subscriber can take another event. It cannot while it is paused or its outbox is
  /// full. While it has deferred transactions (which wait for address lookup tables), it also
  /// cannot if the router's queue of them is full, or if it receives only finalized blocks or whole
  /// blocks, which must stay in order.
  @Override
  public final boolean hasRoom(Subscriber subscriber) {
    return !subscriber.isPaused
        && (!subscriber.hasDeferred()
            || !(subscriber.isFinalizedOnly
                || !subscriber.blockRoutes.isEmpty()
                || subscriber.awaitedBlock != null
                || router.isFull()
                || mayResumePastDeferred(subscriber)))
        && subscriber.outbox.hasRoom();
  }

  /// Whether a later slot's status could make the client's library resume after a deferred
  /// transaction, which would then be lost without notice.
  private boolean mayResumePastDeferred(Subscriber subscriber) {
    return subscriber.autoReconnect.retriesEveryStatus()
        && history.live().newestSlot() - subscriber.firstDeferredSlot()
            > AutoReconnect.MAX_STATUS_LEAD_SLOTS;
  }

  @Override
  public final boolean isLowPriority(Subscriber subscriber) {
    return subscriber.outbox.permit().isLowPriority();
  }

  @Override
  public final boolean needsTables(Subscriber subscriber) {
    return router.needsTables(subscriber);
  }

  @Override
  public final boolean onLagged(Subscriber subscriber) {
    subscriber.outbox.abortLagged();
    return true;
  }

  @Override
  public final void failed(Subscriber subscriber, String reason) {
    subscriber.fail(reason);
  }

  /// Removes the filters of an ended call from the index, and returns the task that removes the
  /// call from this feed on the stream thread.
  final Runnable remove(Subscriber subscriber) {
    subscriber.removeFromIndex(0);
    return () -> {
      subscriber.reset();
      feed.stop(subscriber);
      subscribers.remove(subscriber);
    };
  }

  /// Retries the transactions that are waiting for lookup tables. Call it every
  /// [EventDispatcher#TICK_MS] milliseconds.
  void tick() {
    router.tick();
  }
}
