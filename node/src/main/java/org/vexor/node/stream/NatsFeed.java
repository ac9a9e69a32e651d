package org.vexor.node.stream;

import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.api.PublishAck;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.vexor.runtime.status.ComponentSource;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ComponentStatus.State;
import org.vexor.solana.Hash;
import org.vexor.turbine.entries.EntryListener;
import org.vexor.turbine.store.ChainEntry;

/// Puts entries into a stream of a NATS server with JetStream, in order, until the server has
/// acknowledged each. A message's id says what is in it, so that several nodes feed one stream and
/// each batch is in it once. A thread of its own; the one that tells of entries never waits.
public final class NatsFeed implements EntryListener, ComponentSource, AutoCloseable {
  /// As old as entries get in a stream that this makes: some 18 GB of mainnet.
  private static final Duration AGE = Duration.ofHours(1);

  private static final int NO_SUCH_STREAM = 404;
  private static final int MOST_AT_ONCE = 256;
  private static final Duration ANSWER = Duration.ofSeconds(5);
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final Duration LAST_WORDS = Duration.ofSeconds(3);

  private final Options options;
  private final String server;
  private final String stream;
  private final NatsQueue queue;
  private final Thread thread;
  private final AtomicLong published = new AtomicLong();
  private final AtomicLong known = new AtomicLong();
  private volatile String trouble = "not connected yet";
  private volatile boolean isClosed;
  private List<Message> unsent = List.of();

  /// Starts to connect, and goes on trying.
  ///
  /// @param url with user and password, if the server wants them; never shown
  /// @param server as people may see it
  /// @param stream its name, and what its subjects begin with
  /// @throws IllegalArgumentException when the URL is none
  public NatsFeed(String url, String server, String stream) {
    this.server = server;
    this.stream = stream;
    queue = new NatsQueue(stream);
    options =
        Options.builder()
            .server(url)
            .connectionName("vexor")
            .noReconnect()
            .errorListener(new ErrorListener() {})
            .build();
    thread = Thread.ofPlatform().name("nats").daemon().start(this::run);
  }

  @Override
  public void entries(long slot, int firstIndex, int lastIndex, byte[] bytes, int length) {
    queue.entries(slot, firstIndex, lastIndex, bytes, length);
  }

  @Override
  public void voided(long slot, int beforeIndex) {
    queue.slot(slot, "voided", ",\"before_shred\":" + beforeIndex);
  }

  @Override
  public void finished(long slot, Optional<Hash> blockId) {
    queue.end(slot, "complete", blockId.map(id -> ",\"block_id\":\"" + id + '"').orElse(""));
  }

  @Override
  public void abandoned(long slot) {
    queue.end(slot, "abandoned", "");
  }

  @Override
  public void finalized(long slot, Hash blockId) {
    queue.slot(slot, "final", ",\"block_id\":\"" + blockId + '"');
  }

  @Override
  public void replaced(long slot, Hash blockId) {
    queue.replaced(slot, blockId);
  }

  @Override
  public void gap(ChainEntry.Gap gap) {
    queue.slot(
        gap.lastSlot(),
        "gap",
        ",\"first_slot\":%d,\"last_slot\":%d,\"reason\":\"%s\""
            .formatted(gap.firstSlot(), gap.lastSlot(), gap.reason().label()));
  }

  /// A connection that broke once is not trusted again: the client has been seen to reconnect, and
  /// then to hear no answer any more.
  private void run() {
    long endNs = Long.MAX_VALUE;
    while (!isClosed || !unsent.isEmpty() || !queue.isEmpty()) {
      if (isClosed && endNs == Long.MAX_VALUE) {
        endNs = System.nanoTime() + LAST_WORDS.toNanos();
      } else if (isClosed && System.nanoTime() - endNs > 0) {
        return;
      }
      try {
        Connection connection = Nats.connect(options);
        try {
          publish(connection);
        } finally {
          connection.close();
        }
        Thread.sleep(isClosed ? 0 : PAUSE.toMillis());
      } catch (IOException e) {
        trouble = "no connection: " + e.getMessage();
        LockSupport.parkNanos(PAUSE.toNanos());
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  /// Until something fails, or all is said.
  private void publish(Connection connection) throws IOException, InterruptedException {
    JetStream jetStream = connection.jetStream();
    boolean isGood = findStream(connection.jetStreamManagement());
    while (isGood && (!isClosed || !unsent.isEmpty() || !queue.isEmpty())) {
      unsent = publish(jetStream, unsent.isEmpty() ? queue.next(MOST_AT_ONCE) : unsent);
      isGood = unsent.isEmpty();
    }
  }

  private boolean findStream(JetStreamManagement management) {
    try {
      try {
        var _ = management.getStreamInfo(stream);
      } catch (JetStreamApiException e) {
        if (e.getErrorCode() != NO_SUCH_STREAM) {
          throw e;
        }
        var _ =
            management.addStream(
                StreamConfiguration.builder()
                    .name(stream)
                    .subjects(stream + ".>")
                    .storageType(StorageType.File)
                    .maxAge(AGE)
                    .duplicateWindow(AGE)
                    .build());
      }
      trouble = "";
      return true;
    } catch (JetStreamApiException | IOException e) {
      trouble = "no stream " + stream + ": " + e.getMessage();
      return false;
    }
  }

  /// @return what was not acknowledged, to be sent again: the server drops what it has by its id
  private List<Message> publish(JetStream jetStream, List<Message> window)
      throws InterruptedException {
    List<CompletableFuture<PublishAck>> answers = new ArrayList<>(window.size());
    for (Message message : window) {
      answers.add(publish(jetStream, message));
    }
    List<Message> again = new ArrayList<>();
    for (int i = 0; i < answers.size(); i++) {
      try {
        // The client forgets some of what it sent before a connection broke.
        PublishAck answer = answers.get(i).get(ANSWER.toMillis(), TimeUnit.MILLISECONDS);
        (answer.isDuplicate() ? known : published).incrementAndGet();
      } catch (ExecutionException | TimeoutException e) {
        trouble = "not acknowledged: " + (e.getCause() == null ? "no answer" : e.getCause());
        again.add(window.get(i));
      }
    }
    return again;
  }

  private static CompletableFuture<PublishAck> publish(JetStream jetStream, Message message) {
    try {
      return jetStream.publishAsync(message);
    } catch (RuntimeException e) { // while it connects anew, and where its buffer is full
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public List<ComponentStatus> status() {
    Map<String, Number> figures = new LinkedHashMap<>();
    figures.put("published", published.get());
    figures.put("known", known.get());
    figures.put("waiting", queue.size());
    figures.put("dropped", queue.dropped());
    String now = trouble;
    return List.of(
        new ComponentStatus(
            "nats",
            now.isEmpty() ? State.READY : State.DEGRADED,
            now.isEmpty() ? "stream " + stream + " of " + server : server + ": " + now,
            "%,d messages put in, %,d there already, %,d waiting, %,d dropped"
                .formatted(published.get(), known.get(), queue.size(), queue.dropped()),
            now.isEmpty() ? "" : "see that a NATS server with JetStream (-js) runs there",
            figures));
  }

  /// Waits some seconds for what is left to be acknowledged.
  @Override
  public void close() {
    isClosed = true;
    try {
      if (!thread.join(LAST_WORDS.plusSeconds(2))) {
        thread.interrupt();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
