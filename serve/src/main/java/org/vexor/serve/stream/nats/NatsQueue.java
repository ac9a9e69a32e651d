package org.vexor.serve.stream.nats;

import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.vexor.serve.stream.history.EventDispatcher;
import org.vexor.serve.stream.history.EventHistory;
import org.vexor.serve.stream.history.Output;
import org.vexor.turbine.entries.StreamEvent;

/// A bounded queue that passes events from the stream thread, which produces them, to the thread
/// that publishes to NATS. The queue subscribes to the [EventDispatcher] twice, once for each
/// [Lane], and the feed pauses both lanes while the queue is full. Confined to the stream thread,
/// except where noted.
final class NatsQueue implements Output<NatsQueue.Lane> {
  /// The two sources of events.
  enum Lane {
    /// The live entry batches and slot statuses, each delivered as soon as it is available.
    LIVE,
    /// The replay of the finalized blocks in the ledger, which supplies whatever the NATS stream
    /// lacks.
    CHAIN
  }

  /// An event, and the node's newest slot when the event was queued.
  private record Queued(NatsEvent event, long newestSlot) {}

  private static final System.Logger LOG = System.getLogger(NatsQueue.class.getName());
  private static final long MAX_BYTES = 4 << 20;
  private static final int MAX_EVENTS = 4_096;
  private static final int RETRY_DELAY_TICKS = 5_000 / EventDispatcher.TICK_MS;

  private final EventHistory history;
  private final Executor streamThread;
  private final EventDispatcher<Lane> feed;
  private final LinkedBlockingQueue<Queued> events = new LinkedBlockingQueue<>();
  private final AtomicLong queuedBytes = new AtomicLong();
  private final AtomicBoolean isFeedPaused = new AtomicBoolean();

  /// The events received so far for the block that the `CHAIN` lane is replaying.
  private final List<StreamEvent> blockEvents = new ArrayList<>();

  /// The slot at which the ledger replay resumes after a failure.
  private long nextChainSlot;

  /// The slot at which the `LIVE` lane resumes after a failure; negative before its first block.
  private long nextLiveSlot = -1;

  private int ticksUntilChainRetry;
  private int ticksUntilLiveRetry;
  private volatile Optional<String> failure = Optional.empty();

  /// Creates the queue. It must be created before `history` receives its first live event.
  NatsQueue(EventHistory history, Executor streamThread) {
    this.history = history;
    this.streamThread = streamThread;
    feed = history.feed(this);
    feed.start(Lane.LIVE);
  }

  /// Restarts the ledger replay at `slot`, or at the ledger's first finalized block if `slot` is
  /// negative. Thread-safe.
  void rewindChain(long slot) {
    streamThread.execute(() -> startChain(slot));
  }

  /// Moves the `LIVE` lane back to `slot`, to replay blocks that are stored without finality.
  /// Thread-safe.
  void rewindLive(long slot) {
    streamThread.execute(() -> startLive(slot));
  }

  private void startLive(long slot) {
    nextLiveSlot = slot;
    ticksUntilLiveRetry = 0;
    feed.start(Lane.LIVE, OptionalLong.of(slot), false);
  }

  /// Whether the `CHAIN` lane supplies the blocks that the `LIVE` lane misses. Thread-safe.
  boolean hasChain() {
    return history.stored().isPresent() && history.hasFinality();
  }

  private void startChain(long slot) {
    blockEvents.clear();
    nextChainSlot = slot;
    ticksUntilChainRetry = 0;
    feed.start(Lane.CHAIN, OptionalLong.of(slot), true);
  }

  /// Counts down to the restart of a failed lane. Call every [EventDispatcher#TICK_MS]
  /// milliseconds.
  void tick() {
    if (ticksUntilChainRetry > 0 && --ticksUntilChainRetry == 0) {
      startChain(nextChainSlot);
    }
    if (ticksUntilLiveRetry > 0 && --ticksUntilLiveRetry == 0) {
      startLive(nextLiveSlot);
    }
  }

  @Override
  public boolean isOrdered() {
    return false;
  }

  @Override
  public boolean hasRoom(Lane lane) {
    if (isFull()) {
      isFeedPaused.set(true);
    }
    return !isFull();
  }

  private boolean isFull() {
    return queuedBytes.get() >= MAX_BYTES || events.size() >= MAX_EVENTS;
  }

  @Override
  public void deliver(List<Lane> lanes, StreamEvent event) {
    for (Lane lane : lanes) {
      if (lane == Lane.LIVE) {
        deliverLive(event);
      } else {
        deliverReplayed(event);
      }
    }
  }

  private void deliverLive(StreamEvent event) {
    if (event instanceof StreamEvent.Started && nextLiveSlot < 0) {
      nextLiveSlot = event.slot();
    } else if (event instanceof StreamEvent.Completed block) {
      nextLiveSlot = feed.resumeSlot(Lane.LIVE, block);
      failure = ticksUntilChainRetry > 0 || hasChain() ? failure : Optional.empty();
    }
    switch (event) {
      case StreamEvent.Finalized block ->
          add(
              new NatsEvent.FinalizedBlock(
                  block, history.live().events(block.slot(), block.id()), false));
      case StreamEvent.Gap(var gap, boolean isInOrder) when isInOrder ->
          add(
              history.stored().isPresent()
                  ? new NatsEvent.ReplayGap(gap)
                  : new NatsEvent.ChainGap(gap));
      default -> add(new NatsEvent.Live(event));
    }
  }

  private void deliverReplayed(StreamEvent event) {
    switch (event) {
      case StreamEvent.Finalized block ->
          addReplayedEvent(
              block.slot(), new NatsEvent.FinalizedBlock(block, List.copyOf(blockEvents), true));
      case StreamEvent.Gap(var gap, boolean isInOrder) when isInOrder ->
          addReplayedEvent(gap.lastSlot(), new NatsEvent.ChainGap(gap));
      case StreamEvent.Gap _ -> failed(Lane.CHAIN, "slot " + event.slot() + " left the ledger");
      default -> blockEvents.add(event);
    }
  }

  private void addReplayedEvent(long slot, NatsEvent event) {
    blockEvents.clear();
    nextChainSlot = slot + 1;
    failure = Optional.empty();
    add(event);
  }

  private void add(NatsEvent event) {
    queuedBytes.addAndGet(event.sizeInBytes());
    events.add(new Queued(event, history.live().newestSlot()));
  }

  @Override
  public boolean onLagged(Lane lane) {
    return false;
  }

  @Override
  public void failed(Lane lane, String reason) {
    if (failure.isEmpty()) {
      LOG.log(Level.WARNING, "NATS: " + reason + "; retrying");
    }
    feed.stop(lane);
    if (lane == Lane.CHAIN) {
      failure = Optional.of(reason);
      ticksUntilChainRetry = RETRY_DELAY_TICKS;
    } else if (!hasChain() && nextLiveSlot >= 0) {
      failure = Optional.of(reason);
      ticksUntilLiveRetry = RETRY_DELAY_TICKS;
    } else {
      // Restart the live lane at the next event. The publisher marks the slots that this leaves
      // incomplete as abandoned, and publishes their missing batches once they are finalized.
      feed.start(lane);
    }
  }

  @Override
  public void onChainReset(Lane lane, String reason) {
    nextLiveSlot = -1;
    if (lane == Lane.LIVE) {
      feed.start(lane);
    } else {
      add(new NatsEvent.Reset());
      startChain(-1);
    }
  }

  /// By how many slots the live events lag: the time that the oldest has spent in this queue or, if
  /// that is more, the distance of the `LIVE` lane from the newest slot.
  long lagSlots() {
    Queued oldest = events.peek();
    long queuedSlots =
        oldest == null || oldest.newestSlot() < 0
            ? 0
            : history.live().newestSlot() - oldest.newestSlot();
    return Math.max(queuedSlots, feed.lagSlots(Lane.LIVE));
  }

  /// Removes and returns the next event, or returns null if none arrives within the timeout.
  /// Thread-safe.
  @Nullable NatsEvent poll(long timeoutMs) throws InterruptedException {
    Queued oldest = events.poll(timeoutMs, TimeUnit.MILLISECONDS);
    if (oldest == null) {
      return null;
    }
    queuedBytes.addAndGet(-oldest.event().sizeInBytes());
    if (!isFull() && isFeedPaused.getAndSet(false)) {
      feed.wake();
    }
    return oldest.event();
  }

  /// The number of queued events. Thread-safe.
  int size() {
    return events.size();
  }

  /// Why a lane has failed; empty if both are working. Thread-safe.
  Optional<String> failure() {
    return failure;
  }
}
