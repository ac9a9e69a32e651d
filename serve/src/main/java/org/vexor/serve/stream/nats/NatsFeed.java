package org.vexor.serve.stream.nats;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.vexor.base.Metrics;
import org.vexor.base.Shutdown;
import org.vexor.runtime.health.JobHealth;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentSource;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.Row;
import org.vexor.serve.stream.history.EventDispatcher;
import org.vexor.serve.stream.history.EventHistory;

/// Publishes the node's entry batches and slot statuses to NATS. The stream thread produces the
/// events and queues them. A separate thread publishes them, so that the stream thread never waits
/// for the NATS server. Thread-safe, except where noted.
public final class NatsFeed implements ComponentSource, AutoCloseable {
  private static final System.Logger LOG = System.getLogger(NatsFeed.class.getName());
  private static final int POLL_TIMEOUT_MS = 100;
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(3);

  /// The number of calls of [#tick] for which the status stays degraded after a slot could not be
  /// published: one minute.
  private static final int DEGRADED_TICKS = 60_000 / EventDispatcher.TICK_MS;

  /// How often the feed reconnects while it may not read the stream, to notice new permissions.
  private static final int READ_RETRY_TICKS = 60_000 / EventDispatcher.TICK_MS;

  private static final String SLOW_PATH_ADVICE =
      "check the bandwidth and the round-trip time to the NATS server";

  private final NatsConfig config;
  private final EventHistory history;
  private final Broker broker;
  private final NatsQueue queue;
  private final NatsPublisher publisher;
  private final Optional<CheckpointFile> checkpointFile;
  private final Thread thread = Thread.ofPlatform().name("nats").daemon().unstarted(this::run);
  private volatile Optional<IOException> failure =
      Optional.of(new IOException("not connected yet"));
  private volatile boolean isClosed;
  private volatile long lagSlots;
  private final AtomicLong ticks = new AtomicLong();
  private final JobHealth health =
      new JobHealth(
          "no block published to NATS",
          () -> TimeUnit.MILLISECONDS.toNanos(ticks.get() * EventDispatcher.TICK_MS));
  private final AtomicInteger readDeniedTicks = new AtomicInteger();
  private final AtomicInteger degradedTicksLeft = new AtomicInteger();

  // The count of lost slots at the previous tick. Confined to the stream thread.
  private long lastLostSlotCount;

  // The next three fields are confined to the publishing thread.
  private boolean isConnected;
  private boolean hasWarned;

  /// The event that is being published. It is retried after a failure.
  private @Nullable NatsEvent currentEvent;

  /// Creates the feed. It must be created before `history` receives its first live event.
  public NatsFeed(NatsConfig config, Broker broker, EventHistory history, Executor streamThread) {
    this.config = config;
    this.broker = broker;
    this.history = history;
    queue = new NatsQueue(history, streamThread);
    checkpointFile =
        history
            .stored()
            .map(blocks -> new CheckpointFile(blocks.ledger().directory(), config.stream()));
    OptionalLong saved = checkpointFile.map(CheckpointFile::load).orElse(OptionalLong.empty());
    publisher = new NatsPublisher(broker, config.stream(), history, queue, saved);
  }

  /// Starts a thread that calls [#publish] until the feed is closed and its queue is drained.
  ///
  /// @param onFailure receives any unexpected exception, which terminates that thread
  public void start(Consumer<Throwable> onFailure) {
    thread.setUncaughtExceptionHandler((_, e) -> onFailure.accept(e));
    thread.start();
  }

  private void run() {
    try {
      try {
        while (!isClosed
            || currentEvent != null
            || queue.size() > 0
            || publisher.writer.hasQueued()) {
          if (!publish(POLL_TIMEOUT_MS)) {
            Thread.sleep(RETRY_DELAY);
          }
        }
      } finally {
        broker.disconnect();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Publishes the queued events. It first connects if this is the first call or the previous call
  /// failed. The NATS client library's own reconnection is not used, since it has been seen to lose
  /// acknowledgements. Call from one thread only.
  ///
  /// @param timeoutMs how long to wait for the first event
  /// @return false after a failure
  public boolean publish(long timeoutMs) throws InterruptedException {
    try {
      if (readDeniedTicks.get() >= READ_RETRY_TICKS) {
        readDeniedTicks.set(0);
        disconnect();
      }
      if (!isConnected) {
        broker.connect();
        publisher.onConnected();
        isConnected = true;
      }
      NatsEvent event =
          currentEvent == null
              ? queue.poll(publisher.writer.hasQueued() ? 0 : timeoutMs)
              : currentEvent;
      for (; event != null; event = queue.poll(0)) {
        currentEvent = event;
        if (event.sizeInBytes() > 0) {
          broker.claim(history.live().newestSlot() >= 0);
        }
        long flushes = publisher.writer.flushes();
        publisher.publish(event);
        currentEvent = null;
        if (publisher.writer.flushes() > flushes) {
          onFlushed();
        }
      }
      publisher.flush();
      onFlushed();
      return true;
    } catch (IOException e) {
      boolean isNewKind = failure.filter(last -> last.getClass() != e.getClass()).isPresent();
      failure = Optional.of(e);
      if (!hasWarned || isNewKind) {
        LOG.log(Level.WARNING, "NATS %s: %s; retrying".formatted(config, e.getMessage()));
        hasWarned = true;
      }
      disconnect();
      return false;
    }
  }

  private void disconnect() throws InterruptedException {
    isConnected = false;
    broker.disconnect();
  }

  /// Records that the server has acknowledged everything that was sent.
  private void onFlushed() {
    failure = Optional.empty();
    hasWarned = false;
    if (lagSlots <= JobHealth.MAX_LAG_SLOTS && !publisher.blocks.isLosingSlots) {
      health.succeeded();
    }
  }

  /// Advances the queue's retry timers, and updates the lag and the degraded state that [#status]
  /// reports. Call it every [EventDispatcher#TICK_MS] milliseconds on the stream thread.
  public void tick() {
    queue.tick();
    long checkpoint = publisher.checkpoint();
    lagSlots =
        Math.max(queue.lagSlots(), checkpoint < 0 ? 0 : history.finalizedSlot() - checkpoint);
    ticks.incrementAndGet();
    if (publisher.follower.denial().isPresent()) {
      readDeniedTicks.incrementAndGet();
    }
    long lostSlotCount = publisher.blocks.lostSlots.get();
    degradedTicksLeft.set(
        lostSlotCount == lastLostSlotCount
            ? Math.max(0, degradedTicksLeft.get() - 1)
            : DEGRADED_TICKS);
    lastLostSlotCount = lostSlotCount;
  }

  /// Saves the last published slot to a file, for use after a restart. Does nothing if the node has
  /// no ledger.
  public void saveCheckpoint() throws IOException {
    if (checkpointFile.isPresent()) {
      checkpointFile.get().save(publisher.savedSlot());
    }
  }

  @Override
  public List<ComponentStatus> status() {
    NatsWriter writer = publisher.writer;
    var metrics = new Metrics();
    metrics.counter("published", "Messages that the server stored", writer.published.get());
    metrics.counter(
        "known", "Messages that the server discarded as duplicates", writer.duplicates.get());
    metrics.gauge("waiting", "Messages in the queue", queue.size());
    metrics.gauge("lag_slots", "Slots by which publishing lags, with queued events", lagSlots);
    metrics.counter("dropped", "Messages that the server refused", writer.refused.get());
    metrics.counter(
        "refilled_slots",
        "Slots published from the ledger after an outage",
        publisher.blocks.refilledSlots.get());
    metrics.counter(
        "lost_slots", "Slots that were never published", publisher.blocks.lostSlots.get());
    metrics.counter("gaps", "Gaps that were published", publisher.gaps.get());
    metrics.counter(
        "server_rollbacks",
        "Times that the server lost acknowledged messages",
        publisher.rollbacks.get());

    return Row.named("nats")
        .reason("stream " + config.stream() + " on " + config)
        .measured(
            "%,d messages published, %,d duplicates, %,d queued, %,d slots lost"
                .formatted(
                    writer.published.get(),
                    writer.duplicates.get(),
                    queue.size(),
                    publisher.blocks.lostSlots.get()),
            metrics)
        .problem(problem().or(this::knownProblem).map(each -> each.causing(config.toString())))
        .toList();
  }

  /// Why blocks are not being published; empty if they are, or if there are none.
  public Optional<Problem> problem() {
    return health.problem(this::cause);
  }

  private Problem cause() {
    return knownProblem()
        .orElse(new Problem("the server does not acknowledge messages", SLOW_PATH_ADVICE));
  }

  private Optional<Problem> knownProblem() {
    String seeLog = "the log gives the reason";
    return failure
        .or(publisher.follower::denial)
        .map(e -> new Problem(String.valueOf(e.getMessage()), NatsSession.advice(e)))
        .or(() -> queue.failure().map(reason -> new Problem(reason, seeLog)))
        .or(
            () ->
                Optional.of(
                        new Problem(
                            "publishing is " + lagSlots + " slots behind", SLOW_PATH_ADVICE))
                    .filter(_ -> lagSlots > JobHealth.MAX_LAG_SLOTS && !health.isWorking()))
        .or(
            () ->
                Optional.of(new Problem("slots were lost", seeLog))
                    .filter(_ -> degradedTicksLeft.get() > 0));
  }

  /// Stops publishing, after waiting up to [#DRAIN_TIMEOUT] for the queue to drain.
  @Override
  public void close() {
    isClosed = true;
    if (!Shutdown.join(thread, DRAIN_TIMEOUT)) {
      LOG.log(Level.WARNING, "NATS: exiting with " + queue.size() + " events still queued");
    }
    thread.interrupt();
  }
}
