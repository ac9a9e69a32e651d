package org.vexor.serve.stream.nats;

import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.Message;
import io.nats.client.Options;
import io.nats.client.api.PublishAck;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Retries each operation, on a new connection, until it succeeds or the thread is interrupted. The
/// client's own reconnection has been seen to lose acknowledgements. Only the counters are
/// thread-safe.
final class NatsSession {
  private static final System.Logger LOG = System.getLogger(NatsSession.class.getName());
  private static final Duration MAX_AGE = Duration.ofHours(1);
  private static final Duration ACK_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);
  private static final int NOT_FOUND = 404;

  private interface Operation<T> {
    T run(Connection connection)
        throws IOException,
            JetStreamApiException,
            ExecutionException,
            TimeoutException,
            InterruptedException;
  }

  final AtomicLong published = new AtomicLong();
  final AtomicLong duplicates = new AtomicLong();
  private final NatsConfig config;
  private final NatsConnector connector;
  private @Nullable Connection connection;
  private long maxMessageBytes;
  private boolean hasWarned;
  private volatile String failure = "not connected yet";

  NatsSession(NatsConfig config) throws IOException {
    this.config = config;
    connector = new NatsConnector(config.servers());
    var _ = options();
  }

  /// Reads the credentials anew, since they expire.
  private Options.Builder options() throws IOException {
    var builder =
        Options.builder()
            .connectionName("vexor")
            .noReconnect()
            .errorListener(new ErrorListener() {});
    if (config.credentials().isPresent()) {
      builder.authHandler(new NatsCredentials(config.credentials().get()));
    }
    return builder;
  }

  /// Returns when every message is acknowledged, with the queue empty.
  void publish(ArrayDeque<Message> messages) throws InterruptedException {
    var _ =
        retry(
            open -> {
              JetStream stream = open.jetStream();
              for (CompletableFuture<PublishAck> ack :
                  messages.stream().map(stream::publishAsync).toList()) {
                (ack.get(ACK_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).isDuplicate()
                        ? duplicates
                        : published)
                    .incrementAndGet();
                messages.remove();
              }
              return messages;
            });
  }

  /// A header of the subject's last message.
  Optional<String> lastHeader(String subject, String name) throws InterruptedException {
    return retry(
        open -> {
          try {
            return Optional.ofNullable(
                    open.jetStreamManagement()
                        .getLastMessage(config.stream(), subject)
                        .getHeaders())
                .map(headers -> headers.getFirst(name));
          } catch (JetStreamApiException e) {
            if (e.getErrorCode() != NOT_FOUND) {
              throw e;
            }
          } catch (IOException e) {
            // The stream was just found, so this is how a missing permission looks.
            LOG.log(
                Level.WARNING,
                "NATS: cannot read the stream's last message, so blocks missed before this"
                    + " start are not published; permit $JS.API.STREAM.MSG.GET: "
                    + e.getMessage());
          }
          return Optional.empty();
        });
  }

  /// The largest message that the server and the stream accept.
  long maxMessageBytes() throws InterruptedException {
    return retry(_ -> maxMessageBytes);
  }

  private <T> T retry(Operation<T> operation) throws InterruptedException {
    while (true) {
      try {
        if (connection == null) {
          connection = connector.connect(this::options);
          openStream(connection);
        }
        T result = operation.run(connection);
        failure = "";
        hasWarned = false;
        return result;
      } catch (IOException
          | JetStreamApiException
          | ExecutionException
          | TimeoutException
          | RuntimeException e) {
        failure =
            e instanceof TimeoutException
                ? "timeout waiting for an acknowledgement"
                : String.valueOf(e.getMessage()).replaceAll("://\\S*@", "://");
        if (!hasWarned) {
          LOG.log(Level.WARNING, "NATS " + config + ": " + failure + "; retrying");
          hasWarned = true;
        }
        disconnect();
        Thread.sleep(RETRY_DELAY);
      }
    }
  }

  private void openStream(Connection open) throws IOException, JetStreamApiException {
    JetStreamManagement management = open.jetStreamManagement();
    long limit = -1;
    try {
      limit = management.getStreamInfo(config.stream()).getConfiguration().getMaximumMessageSize();
    } catch (JetStreamApiException e) {
      if (e.getErrorCode() != NOT_FOUND) {
        throw e;
      }
      management.addStream(
          StreamConfiguration.builder()
              .name(config.stream())
              .subjects(config.stream() + ".>")
              .storageType(StorageType.File)
              .replicas(config.replicas())
              .maxAge(MAX_AGE)
              .duplicateWindow(MAX_AGE)
              .build());
    }
    maxMessageBytes = limit > 0 ? Math.min(limit, open.getMaxPayload()) : open.getMaxPayload();
  }

  /// Why nothing can be published; empty otherwise.
  String failure() {
    return failure;
  }

  void disconnect() throws InterruptedException {
    Connection open = connection;
    connection = null;
    if (open != null) {
      open.close();
    }
  }
}
