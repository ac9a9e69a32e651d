package org.vexor.serve.stream.nats;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.vexor.runtime.status.ComponentSource;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.turbine.entries.EntryListener;
import org.vexor.turbine.store.StoreContent;

/// The NATS output, with its own thread; the stream thread never waits for it. Thread-safe.
public final class NatsFeed implements ComponentSource, AutoCloseable {
  private static final System.Logger LOG = System.getLogger(NatsFeed.class.getName());
  private static final int POLL_MS = 100;
  private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(3);

  private final NatsConfig config;
  private final NatsQueue queue;
  private final NatsSession session;
  private final NatsPublisher publisher;
  private final Thread thread;
  private volatile boolean isClosed;

  /// Starts to connect, and retries until it is closed.
  ///
  /// @param ledger supplies the blocks that the buffer could not hold
  /// @param onFailure receives an unexpected exception, which stops the output
  /// @throws IOException if a URL or the credentials file is invalid
  public NatsFeed(NatsConfig config, Optional<StoreContent> ledger, Consumer<Throwable> onFailure)
      throws IOException {
    this.config = config;
    queue = new NatsQueue(config.bufferBytes());
    session = new NatsSession(config);
    publisher = new NatsPublisher(session, config.stream(), ledger);
    thread =
        Thread.ofPlatform()
            .name("nats")
            .daemon()
            .uncaughtExceptionHandler((_, e) -> onFailure.accept(e))
            .start(this::run);
  }

  /// The input, for one thread.
  public EntryListener listener() {
    return queue;
  }

  private void run() {
    try {
      try {
        publisher.catchUp();
        while (!isClosed || queue.size() > 0) {
          for (NatsEvent event = queue.poll(POLL_MS); event != null; event = queue.poll(0)) {
            publisher.publish(event);
          }
          publisher.flush();
        }
      } finally {
        session.disconnect();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public List<ComponentStatus> status() {
    Map<String, Number> figures = new LinkedHashMap<>();
    figures.put("published", session.published.get());
    figures.put("known", session.duplicates.get());
    figures.put("waiting", queue.size());
    figures.put("dropped", queue.dropped() + publisher.oversized.get());
    figures.put("refilled_slots", publisher.refilled.get());
    figures.put("lost_slots", publisher.lostSlots.get());
    String failure = session.failure();
    return List.of(
        new ComponentStatus(
            "nats",
            failure.isEmpty() ? ComponentStatus.State.READY : ComponentStatus.State.DEGRADED,
            failure.isEmpty()
                ? "stream " + config.stream() + " on " + config
                : config + ": " + failure,
            "%,d messages published, %,d duplicates, %,d queued, %,d slots lost"
                .formatted(
                    session.published.get(),
                    session.duplicates.get(),
                    queue.size(),
                    publisher.lostSlots.get()),
            failure.isEmpty()
                ? ""
                : "check that the NATS server runs with JetStream (-js) and accepts the credentials",
            figures));
  }

  /// Waits a few seconds for the queue to drain.
  @Override
  public void close() {
    isClosed = true;
    try {
      if (!thread.join(DRAIN_TIMEOUT)) {
        LOG.log(Level.WARNING, "NATS: exiting with " + queue.size() + " messages still queued");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    thread.interrupt();
  }
}
