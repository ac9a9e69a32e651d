package org.vexor.serve.stream.nats;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import io.nats.client.support.IncomingHeadersProcessor;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads the headers of a stream's messages, and labels the stream, over one connection. It calls
/// the JetStream API itself, because the client library needs further permissions (flow control,
/// and direct reads on a stream with `allow_direct`), and direct reads may come from a stale
/// replica. Not thread-safe.
final class HeaderReader {
  private static final JsonMapper JSON = new JsonMapper();
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// The server answers a denied request only with an error on the connection, so waits are divided
  /// into intervals.
  private static final Duration DENIAL_CHECK_INTERVAL = Duration.ofMillis(50);

  /// How long the server keeps the consumer after the connection has closed.
  private static final Duration INACTIVE_THRESHOLD = Duration.ofSeconds(15);

  /// The size of a pull request. At most two are outstanding, which bounds the client's buffer.
  private static final int PULL_MESSAGES = 2_048;

  /// From nats-server's errors.json.
  private static final int NO_MESSAGE_FOUND = 10037;

  private final Connection connection;
  private final String apiPrefix;
  private final String stream;
  private final Supplier<Optional<String>> permissionsViolation;
  private @Nullable Subscription deliveries;
  private String pullSubject = "";
  private long deliveredCount;

  /// Creates a reader.
  ///
  /// @param permissionsViolation supplies the server's error once it has denied a request
  HeaderReader(
      Connection connection,
      String apiPrefix,
      String stream,
      Supplier<Optional<String>> permissionsViolation) {
    this.connection = connection;
    this.apiPrefix = apiPrefix;
    this.stream = stream;
    this.permissionsViolation = permissionsViolation;
  }

  /// Gets one message from the stream's leader; empty if no message matches the query.
  Optional<Broker.Envelope> get(Map<String, Object> query)
      throws IOException, InterruptedException {
    JsonNode response = request("STREAM.MSG.GET.", query);
    if (response.path("error").path("err_code").asInt() == NO_MESSAGE_FOUND) {
      return Optional.empty();
    }
    if (response.has("error")) {
      throw new IOException("cannot read a message: " + description(response));
    }
    JsonNode message = response.path("message");
    Headers headers =
        message.has("hdrs")
            ? new IncomingHeadersProcessor(message.path("hdrs").binaryValue()).getHeaders()
            : null;
    return Optional.of(envelope(message.path("seq").asLong(), headers));
  }

  /// Sets the stream's description. The client library would reset the settings that it does not
  /// know.
  void setDescription(String text) throws IOException, InterruptedException {
    JsonNode response = request("STREAM.INFO.", Map.of());
    if (response.path("config") instanceof ObjectNode config) {
      response = request("STREAM.UPDATE.", config.put("description", text));
    }
    if (response.has("error")) {
      throw new IOException("cannot label the stream: " + description(response));
    }
  }

  /// Creates an ephemeral pull consumer of headers, and returns its number of pending messages.
  long follow(long sequence) throws IOException, InterruptedException {
    Map<String, Object> config =
        Map.of(
            "deliver_policy",
            "by_start_sequence",
            "opt_start_seq",
            sequence,
            "headers_only",
            true,
            "ack_policy",
            "none",
            "mem_storage",
            true,
            "num_replicas",
            1,
            "inactive_threshold",
            INACTIVE_THRESHOLD.toNanos());
    JsonNode response =
        request("CONSUMER.CREATE.", Map.of("stream_name", stream, "config", config));
    if (response.has("error")) {
      throw new Broker.ReadDeniedException("cannot create a consumer: " + description(response));
    }
    pullSubject = apiPrefix + "CONSUMER.MSG.NEXT." + stream + "." + response.path("name").asText();
    deliveries = connection.subscribe(connection.createInbox());
    pull();
    pull();
    return response.path("num_pending").asLong();
  }

  private void pull() {
    connection.publish(
        pullSubject,
        Objects.requireNonNull(deliveries).getSubject(),
        ("{\"batch\":" + PULL_MESSAGES + "}").getBytes(StandardCharsets.US_ASCII));
  }

  /// The consumer's next message; empty if none arrives within the timeout.
  Optional<Broker.Envelope> next(Duration timeout) throws IOException, InterruptedException {
    Message message = await(Objects.requireNonNull(deliveries), timeout);
    if (message == null) {
      return Optional.empty();
    }
    if (!message.isJetStream() || message.metaData().consumerSequence() != ++deliveredCount) {
      throw new IOException(
          "the consumer that follows the stream failed: "
              + (message.isStatusMessage() ? message.getStatus().getMessage() : "lost messages"));
    }
    if (deliveredCount % PULL_MESSAGES == 0) {
      pull();
    }
    return Optional.of(envelope(message.metaData().streamSequence(), message.getHeaders()));
  }

  private JsonNode request(String operation, Object body) throws IOException, InterruptedException {
    String subject = apiPrefix + operation + stream;
    Subscription inbox = connection.subscribe(connection.createInbox());
    connection.publish(subject, inbox.getSubject(), JSON.writeValueAsBytes(body));
    Message response = await(inbox, TIMEOUT);
    inbox.unsubscribe();
    if (response == null) {
      throw new IOException("timeout waiting for a response to " + subject);
    }
    if (response.isStatusMessage()) {
      throw new Broker.ReadDeniedException(subject + ": " + response.getStatus().getMessage());
    }
    return JSON.readTree(response.getData());
  }

  private @Nullable Message await(Subscription subscription, Duration timeout)
      throws Broker.ReadDeniedException, InterruptedException {
    long deadlineNs = System.nanoTime() + timeout.toNanos();
    // For the client library, null means no wait, and zero means no timeout.
    Message message = subscription.nextMessage((Duration) null);
    while (message == null) {
      Optional<String> violation = permissionsViolation.get();
      if (violation.isPresent()) {
        throw new Broker.ReadDeniedException(violation.get());
      }
      if (System.nanoTime() - deadlineNs >= 0) {
        break;
      }
      message = subscription.nextMessage(DENIAL_CHECK_INTERVAL);
    }
    return message;
  }

  private static String description(JsonNode response) {
    return response.path("error").path("description").asText();
  }

  private static Broker.Envelope envelope(long sequence, @Nullable Headers headers) {
    Map<String, String> firstValues = new HashMap<>();
    if (headers != null) {
      headers.forEach((name, values) -> firstValues.put(name, values.getFirst()));
    }
    return new Broker.Envelope(sequence, firstValues);
  }
}
