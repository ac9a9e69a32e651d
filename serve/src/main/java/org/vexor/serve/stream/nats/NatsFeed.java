package org.vexor.serve.stream.nats;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.vexor.runtime.status.ComponentSource;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.serve.stream.history.Feed;
import org.vexor.serve.stream.history.History;
import org.vexor.serve.stream.history.StreamEvent;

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
  private static final int DEGRADED_TICKS = 60_000 / Feed.TICK_MS;

  private final NatsConfig config;
  private final Broker broker;
  private final NatsQueue queue;
  private final NatsPublisher publisher;
  private final Optional<CheckpointFile> checkpointFile;
  private final Thread thread = Thread.ofPlatform().name("nats").daemon().unstarted(this::run);
  private volatile Optional<IOException> failure =
      Optional.of(new IOException("not connected yet"));
  private volatile boolean isClosed;
  private volatile long lagSlots;
  private final AtomicInteger degradedTicksLeft = new AtomicInteger();

  // The count of lost slots at the previous tick. Confined to the stream thread.
  private long lastLostSlotCount;

  // The next three fields are confined to the publishing thread.
  private boolean isConnected;
  private boolean hasWarned;

  /// The event that is being published. It is retried after a failure.
  private @Nullable NatsEvent currentEvent;

  /// Creates the feed. It must be created before `history` receives its first live event.
  public NatsFeed(NatsConfig config, Broker broker, History history, Executor streamThread) {
    this.config = config;
    this.broker = broker;
    queue = new NatsQueue(history, streamThread);
    checkpointFile =
        history
            .stored()
            .map(blocks -> new CheckpointFile(blocks.ledger().folder(), config.stream()));
    long finalizedSlot = history.finalizedSlot();
    long savedCheckpoint =
        checkpointFile.map(CheckpointFile::load).orElse(OptionalLong.empty()).orElse(finalizedSlot);
    publisher =
        new NatsPublisher(
            broker,
            config.stream(),
            history.stored().map(_ -> queue::rewind),
            finalizedSlot,
            Math.min(savedCheckpoint, finalizedSlot));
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
        while (!isClosed || currentEvent != null || queue.size() > 0) {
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
      if (!isConnected) {
        broker.connect();
        publisher.onConnected();
        isConnected = true;
      }
      NatsEvent event = currentEvent == null ? queue.poll(timeoutMs) : currentEvent;
      for (; event != null; event = queue.poll(0)) {
        currentEvent = event;
        publisher.publish(event);
        currentEvent = null;
        if (!(event instanceof NatsEvent.Live(StreamEvent.Batch _))) {
          clearFailure();
        }
      }
      publisher.writer.flush();
      clearFailure();
      return true;
    } catch (IOException e) {
      failure = Optional.of(e);
      if (!hasWarned) {
        LOG.log(Level.WARNING, "NATS %s: %s; retrying".formatted(config, e.getMessage()));
        hasWarned = true;
      }
      isConnected = false;
      broker.disconnect();
      return false;
    }
  }

  private void clearFailure() {
    failure = Optional.empty();
    hasWarned = false;
  }

  /// Advances the queue's retry timer, and updates the lag and the degraded state that [#status]
  /// reports. Call it every [Feed#TICK_MS] milliseconds on the stream thread.
  public void tick() {
    queue.tick();
    lagSlots = queue.lagSlots();
    long lostSlotCount = publisher.lostSlots.get();
    degradedTicksLeft.set(
        lostSlotCount == lastLostSlotCount
            ? Math.max(0, degradedTicksLeft.get() - 1)
            : DEGRADED_TICKS);
    lastLostSlotCount = lostSlotCount;
  }

  /// Saves the last published finalized slot to a file, for use after a restart. Does nothing if
  /// the node has no ledger.
  public void saveCheckpoint() throws IOException {
    if (checkpointFile.isPresent()) {
      checkpointFile.get().save(publisher.writer.checkpoint);
    }
  }

  @Override
  public List<ComponentStatus> status() {
    NatsWriter writer = publisher.writer;
    Map<String, Number> metrics = new LinkedHashMap<>();
    metrics.put("published", writer.published.get());
    metrics.put("known", writer.duplicates.get());
    metrics.put("waiting", queue.size());
    metrics.put("lag_slots", lagSlots);
    metrics.put("dropped", writer.refused.get());
    metrics.put("refilled_slots", publisher.refilledSlots.get());
    metrics.put("lost_slots", publisher.lostSlots.get());
    metrics.put("gaps", publisher.gaps.get());
    metrics.put("server_rollbacks", publisher.rollbacks.get());
    Optional<IOException> error = failure;
    Optional<String> problem =
        error
            .map(e -> String.valueOf(e.getMessage()))
            .or(queue::failure)
            .or(() -> Optional.of("slots were lost").filter(_ -> degradedTicksLeft.get() > 0));
    return List.of(
        new ComponentStatus(
            "nats",
            problem.isEmpty() ? ComponentStatus.State.READY : ComponentStatus.State.DEGRADED,
            problem
                .map(reason -> config + ": " + reason)
                .orElse("stream " + config.stream() + " on " + config),
            "%,d messages published, %,d duplicates, %,d queued, %,d slots lost"
                .formatted(
                    writer.published.get(),
                    writer.duplicates.get(),
                    queue.size(),
                    publisher.lostSlots.get()),
            problem.isEmpty()
                ? ""
                : error.map(NatsSession::advice).orElse("the log gives the reason"),
            metrics));
  }

  /// Stops publishing, after waiting up to [#DRAIN_TIMEOUT] for the queue to drain.
  @Override
  public void close() {
    isClosed = true;
    try {
      if (thread.isAlive() && !thread.join(DRAIN_TIMEOUT)) {
        LOG.log(Level.WARNING, "NATS: exiting with " + queue.size() + " messages still queued");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    thread.interrupt();
  }
}
