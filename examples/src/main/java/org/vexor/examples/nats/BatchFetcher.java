package org.vexor.examples.nats;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.nats.client.Connection;
import io.nats.client.Message;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Requests all batches of a block at once from the stream's leader, and retries during a leader
/// failover. `JetStreamManagement.getMessage` would take a round trip for each, and may ask a
/// replica that does not have the message yet.
final class BatchFetcher implements FinalizedBlockReader.BatchSource {
  private static final JsonMapper JSON = new JsonMapper();
  private static final int MAX_ATTEMPTS = 30;
  private static final int NO_MESSAGE_FOUND = 10037;

  private final Connection nats;
  private final String stream;
  private final Duration requestTimeout;
  private final Duration retryDelay;

  BatchFetcher(Connection nats, String stream, Duration requestTimeout, Duration retryDelay) {
    this.nats = nats;
    this.stream = stream;
    this.requestTimeout = requestTimeout;
    this.retryDelay = retryDelay;
  }

  @Override
  public List<byte[]> fetch(List<Long> sequences) throws IOException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        return request(sequences);
      } catch (IOException | ExecutionException | TimeoutException | CancellationException e) {
        // The client library cancels a request that has no responder or has timed out.
        if (attempt == MAX_ATTEMPTS) {
          throw new IOException(
              "cannot read batches from stream %s in %d attempts: %s".formatted(stream, attempt, e),
              e);
        }
        Thread.sleep(retryDelay);
      }
    }
  }

  private List<byte[]> request(List<Long> sequences)
      throws IOException, ExecutionException, TimeoutException, InterruptedException {
    String subject = "$JS.API.STREAM.MSG.GET." + stream;
    List<CompletableFuture<Message>> responses = new ArrayList<>();
    for (long sequence : sequences) {
      byte[] request = ("{\"seq\":" + sequence + "}").getBytes(StandardCharsets.US_ASCII);
      responses.add(nats.requestWithTimeout(subject, request, requestTimeout));
    }
    List<byte[]> payloads = new ArrayList<>();
    for (CompletableFuture<Message> response : responses) {
      JsonNode body =
          JSON.readTree(response.get(requestTimeout.toNanos(), TimeUnit.NANOSECONDS).getData());
      if (body.has("message")) {
        payloads.add(body.path("message").required("data").binaryValue());
      } else if (body.path("error").path("err_code").asInt() != NO_MESSAGE_FOUND) {
        throw new IOException("the server responded with " + body.path("error"));
      }
    }
    return payloads;
  }
}
