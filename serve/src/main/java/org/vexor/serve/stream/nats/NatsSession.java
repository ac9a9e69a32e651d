package org.vexor.serve.stream.nats;

import com.google.common.base.Throwables;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.Options;
import io.nats.client.api.PublishAck;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.StreamState;
import io.nats.client.impl.Headers;
import io.nats.client.impl.NatsMessage;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.vexor.serve.stream.nats.StreamOwner.OtherClusterException;
import org.vexor.solana.rpc.ClusterRpc;

/// A [Broker] that is backed by a connection to a NATS JetStream server. Not thread-safe.
public final class NatsSession implements Broker {
  private static final System.Logger LOG = System.getLogger(NatsSession.class.getName());

  /// The retention time and the duplicate window of a stream that this class creates.
  private static final Duration MAX_AGE = Duration.ofHours(1);

  private static final Duration ACK_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration DUPLICATE_RETRY_DELAY = Duration.ofMillis(10);

  /// How long a node waits before it reads back the description that it has written. JetStream has
  /// no conditional update, so of two nodes that adopt a stream at once, the last writer owns it.
  private static final Duration CLAIM_DELAY = Duration.ofSeconds(1);

  /// The part of the server's maximum payload that is reserved for a message's headers.
  private static final int HEADER_BYTES = 512;

  /// The HTTP-style status code of a JetStream error for a missing stream.
  private static final int NOT_FOUND = 404;

  // JetStream API error codes, from nats-server's errors.json.
  private static final int INSUFFICIENT_RESOURCES = 10023;
  private static final int STORAGE_EXCEEDED = 10047;
  private static final int MESSAGE_TOO_LARGE = 10054;
  private static final int STORE_FAILED = 10077;
  private static final int MAX_BYTES_REQUIRED = 10113;
  private static final int DUPLICATE_IN_PROCESS = 10158;

  private static final String PERMISSIONS_VIOLATION = "Permissions Violation";

  private final NatsConfig config;
  private final StreamOwner owner;
  private final NatsConnector connector;
  private final JetStreamOptions jetStreamOptions;
  private @Nullable Connection connection;

  /// The last error that the server sent on this connection; an empty string if there was none. It
  /// is kept for error messages, because the request that caused it merely times out.
  private volatile String serverError = "";

  private @Nullable HeaderReader headerReader;
  private boolean hasCheckedDuplicateWindow;

  /// Validates the configuration, without connecting.
  ///
  /// @param rpc supplies the cluster's genesis hash
  /// @throws IOException if a URL or a file is invalid
  public NatsSession(NatsConfig config, int shredVersion, Optional<ClusterRpc> rpc)
      throws IOException {
    this.config = config;
    owner = new StreamOwner(shredVersion, rpc);
    connector = new NatsConnector(config.servers(), config.certificate());
    var options = JetStreamOptions.builder().requestTimeout(ACK_TIMEOUT);
    config.domain().ifPresent(options::domain);
    jetStreamOptions = options.build();
    var _ = options();
  }

  /// Creates the client options. The credentials file is read again for each connection, because
  /// credentials expire and are replaced.
  private Options.Builder options() throws IOException {
    var listener =
        new ErrorListener() {
          @Override
          public void errorOccurred(Connection source, String error) {
            serverError = error;
          }
        };
    var builder = Options.builder().connectionName("vexor").noReconnect().errorListener(listener);
    if (config.credentials().isPresent()) {
      builder.authHandler(new NatsCredentials(config.credentials().get()));
    }
    return builder;
  }

  @Override
  public void connect() throws IOException, InterruptedException {
    serverError = "";
    try {
      connection = connector.connect(this::options);
      owner.fetchGenesisHash();
      headerReader =
          new HeaderReader(
              connection,
              jetStreamOptions.getPrefix(),
              config.stream(),
              () ->
                  Optional.of(serverError).filter(error -> error.contains(PERMISSIONS_VIOLATION)));
      openStream();
    } catch (IOException | JetStreamApiException | RuntimeException e) {
      throw toIoException(e);
    }
  }

  @Override
  public void claim(boolean hasLiveBlock) throws IOException, InterruptedException {
    try {
      if (owner.onBlock(hasLiveBlock)) {
        openStream();
      }
    } catch (IOException | JetStreamApiException | RuntimeException e) {
      throw toIoException(e);
    }
  }

  private JetStreamManagement management() throws IOException {
    return Objects.requireNonNull(connection).jetStreamManagement(jetStreamOptions);
  }

  /// Creates the stream, or checks and updates the label of an existing one.
  private void openStream() throws IOException, JetStreamApiException, InterruptedException {
    StreamConfiguration stream;
    try {
      stream = management().getStreamInfo(config.stream()).getConfiguration();
    } catch (JetStreamApiException e) {
      if (e.getErrorCode() != NOT_FOUND) {
        throw e;
      }
      // Fails if a node of another cluster has just created the stream.
      management()
          .addStream(
              StreamConfiguration.builder()
                  .name(config.stream())
                  .description(owner.claim(config.stream(), ""))
                  .subjects(config.stream() + ".>")
                  .storageType(StorageType.File)
                  .replicas(config.replicas())
                  .maxBytes(config.maxBytes().orElse(-1L))
                  .maxAge(MAX_AGE)
                  .duplicateWindow(MAX_AGE)
                  .build());
      return;
    }
    String description = labeledDescription(stream);
    if (!description.equals(Objects.requireNonNullElse(stream.getDescription(), ""))) {
      Objects.requireNonNull(headerReader).setDescription(description);
      Thread.sleep(CLAIM_DELAY);
      var _ = streamInfo();
    }
    checkDuplicateWindow(stream);
  }

  private String labeledDescription(StreamConfiguration stream) throws OtherClusterException {
    return owner.claim(config.stream(), Objects.requireNonNullElse(stream.getDescription(), ""));
  }

  /// Warns, on the first call only, if the stream's duplicate window is shorter than both its
  /// retention time and [#MAX_AGE].
  private void checkDuplicateWindow(StreamConfiguration stream) {
    Duration maxAge = stream.getMaxAge();
    Duration requiredWindow = maxAge.isZero() || maxAge.compareTo(MAX_AGE) > 0 ? MAX_AGE : maxAge;
    Duration window = Objects.requireNonNullElse(stream.getDuplicateWindow(), Duration.ZERO);
    if (!hasCheckedDuplicateWindow && window.compareTo(requiredWindow) < 0) {
      LOG.log(
          Level.WARNING,
          ("NATS: stream %s has a duplicate window of %d s, so consumers may see batches twice"
                  + " after an outage; raise it to %d s")
              .formatted(config.stream(), window.toSeconds(), requiredWindow.toSeconds()));
    }
    hasCheckedDuplicateWindow = true;
  }

  @Override
  public List<Ack> publish(List<Message> messages) throws IOException, InterruptedException {
    if (!owner.hasBlock()) {
      var _ = streamInfo(); // another cluster may have labeled the stream since the node connected
    }
    try {
      Connection currentConnection = Objects.requireNonNull(connection);
      JetStream stream = currentConnection.jetStream(jetStreamOptions);
      List<Optional<CompletableFuture<PublishAck>>> pendingAcks = new ArrayList<>();
      for (Message message : messages) {
        boolean fits = message.data().length + HEADER_BYTES <= currentConnection.getMaxPayload();
        pendingAcks.add(fits ? Optional.of(send(stream, message)) : Optional.empty());
      }
      List<Ack> acks = new ArrayList<>();
      for (int i = 0; i < messages.size(); i++) {
        acks.add(
            pendingAcks.get(i).isPresent()
                ? awaitAck(stream, messages.get(i), pendingAcks.get(i).get())
                : new Ack.Refused("a message exceeds the server's max_payload"));
      }
      return acks;
    } catch (IOException | ExecutionException | TimeoutException | RuntimeException e) {
      throw toIoException(e);
    }
  }

  private static CompletableFuture<PublishAck> send(JetStream stream, Message message) {
    var headers = new Headers().put(MESSAGE_ID, message.id());
    message.headers().forEach((name, value) -> headers.put(name, value));
    return stream.publishAsync(
        NatsMessage.builder()
            .subject(message.subject())
            .headers(headers)
            .data(message.data())
            .build());
  }

  /// Waits for the acknowledgement of a message. A replicated stream rejects a message while it is
  /// committing another publisher's copy of that message; in that case the message is sent again.
  private static Ack awaitAck(
      JetStream stream, Message message, CompletableFuture<PublishAck> firstAttempt)
      throws ExecutionException, TimeoutException, InterruptedException {
    long deadlineNs = System.nanoTime() + ACK_TIMEOUT.toNanos();
    for (CompletableFuture<PublishAck> pendingAck = firstAttempt;
        ;
        pendingAck = send(stream, message)) {
      try {
        PublishAck ack = pendingAck.get(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS);
        return new Ack.Stored(ack.getSeqno(), ack.isDuplicate());
      } catch (ExecutionException e) {
        if (apiCode(e) == MESSAGE_TOO_LARGE) {
          return new Ack.Refused("a message exceeds the stream's max_msg_size");
        }
        if (apiCode(e) != DUPLICATE_IN_PROCESS || System.nanoTime() - deadlineNs > 0) {
          throw e;
        }
        Thread.sleep(DUPLICATE_RETRY_DELAY);
      }
    }
  }

  @Override
  public StreamInfo streamInfo() throws IOException {
    try {
      var info = management().getStreamInfo(config.stream());
      StreamState state = info.getStreamState();
      StreamConfiguration limits = info.getConfiguration();
      var _ = labeledDescription(limits);
      return new StreamInfo(
          state.getFirstSequence(),
          state.getLastSequence(),
          info.getCreateTime().toInstant(),
          limits.getMaxBytes() > 0 || limits.getMaxMsgs() > 0 || limits.getMaxMsgsPerSubject() > 0);
    } catch (IOException | JetStreamApiException | RuntimeException e) {
      throw toIoException(e);
    }
  }

  @Override
  public Optional<Envelope> first(String subject, long sequence)
      throws IOException, InterruptedException {
    return read(reader -> reader.get(Map.of("next_by_subj", subject, "seq", sequence)));
  }

  @Override
  public Optional<Envelope> last(String subject) throws IOException, InterruptedException {
    return read(reader -> reader.get(Map.of("last_by_subj", subject)));
  }

  @Override
  public long follow(long sequence) throws IOException, InterruptedException {
    return read(reader -> reader.follow(sequence));
  }

  @Override
  public Optional<Envelope> next(Duration timeout) throws IOException, InterruptedException {
    return read(reader -> reader.next(timeout));
  }

  private interface Read<T> {
    T from(HeaderReader reader) throws IOException, InterruptedException;
  }

  private <T> T read(Read<T> read) throws IOException, InterruptedException {
    try {
      return read.from(Objects.requireNonNull(headerReader));
    } catch (ReadDeniedException e) {
      serverError = "";
      throw e;
    } catch (IllegalStateException e) {
      // The client library's way to report that a subscription's connection has ended.
      throw toIoException(new IOException("the connection was closed", e));
    } catch (IOException | RuntimeException e) {
      throw toIoException(e);
    }
  }

  /// Converts a failure to an exception whose message includes the server's last error, and omits
  /// the user name and password of any URL.
  private IOException toIoException(Exception e) {
    if (e instanceof OtherClusterException refusal) {
      return refusal;
    }
    String reason =
        e instanceof TimeoutException
            ? "timeout waiting for an acknowledgement"
            : apiError(e).map(Throwable::getMessage).orElse(String.valueOf(e.getMessage()));
    String error = serverError;
    if (!error.isEmpty() && !reason.contains(error)) {
      reason = error + " (" + reason + ")";
    }
    return new IOException(reason.replaceAll("://\\S*@", "://"), apiError(e).orElse(null));
  }

  private static Optional<JetStreamApiException> apiError(Throwable e) {
    return Throwables.getCausalChain(e).stream()
        .filter(JetStreamApiException.class::isInstance)
        .map(JetStreamApiException.class::cast)
        .findFirst();
  }

  private static int apiCode(Throwable e) {
    return apiError(e).map(JetStreamApiException::getApiErrorCode).orElse(0);
  }

  /// Returns a hint that tells the operator how to fix the failure.
  static String advice(IOException e) {
    if (String.valueOf(e.getMessage()).contains(PERMISSIONS_VIOLATION)) {
      return "grant the NATS user the permissions listed in docs/nats.md";
    }
    if (e instanceof OtherClusterException) {
      return "if it is the same cluster, remove the label from the stream's description";
    }
    if (e instanceof ReadDeniedException) {
      return "let the NATS user create a consumer on the stream; see docs/nats.md";
    }
    return switch (apiCode(e)) {
      case INSUFFICIENT_RESOURCES, STORAGE_EXCEEDED, STORE_FAILED ->
          "give JetStream more storage, or lower the stream's size (--nats-max-size for a new one)";
      case MAX_BYTES_REQUIRED -> "the account requires a size limit: set --nats-max-size";
      default -> "check that the NATS server runs with JetStream (-js) and accepts the credentials";
    };
  }

  @Override
  public void disconnect() throws InterruptedException {
    Connection currentConnection = connection;
    connection = null;
    if (currentConnection != null) {
      currentConnection.close();
    }
  }
}
