package org.vexor.examples.nats;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.PushSubscribeOptions;
import io.nats.client.Subscription;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Prints the finalized blocks in the stream `vexor`: NATS_URL, and optionally the first slot.
public final class NatsConsumer {
  private static final JsonMapper JSON = new JsonMapper();
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int NO_MESSAGE_FOUND = 10037;

  public static void main(String[] arguments) throws Exception {
    var printer =
        new FinalizedBlockReader.Listener() {
          @Override
          public void onBlock(FinalizedBlockReader.Block block) {
            IO.println("slot " + block.slot() + ": " + block.batches().size() + " batches");
          }

          @Override
          public void onGap(long firstSlot, long lastSlot) {
            IO.println("gap in slots " + firstSlot + " to " + lastSlot);
          }
        };
    consume(arguments[0], arguments.length > 1 ? Long.parseLong(arguments[1]) : -1, printer);
  }

  /// Reads the stream until the thread is interrupted, a request fails or the stream stalls. To
  /// resume, pass the slot after the highest block or gap that the listener has stored.
  public static void consume(String url, long firstSlot, FinalizedBlockReader.Listener listener)
      throws IOException, JetStreamApiException, InterruptedException {
    Connection nats = Nats.connect(url);
    try {
      var reader = new FinalizedBlockReader(firstSlot, batches -> fetch(nats, batches), listener);
      var ordered = PushSubscribeOptions.builder().stream("vexor").ordered(true).build();
      Subscription statuses = nats.jetStream().subscribe("vexor.slots", ordered);
      while (true) {
        Message status = statuses.nextMessage(TIMEOUT);
        if (status == null) {
          throw new IOException("no status in the stream for " + TIMEOUT.toSeconds() + " s");
        }
        reader.onStatus(status.getData());
      }
    } finally {
      nats.close();
    }
  }

  /// Requests all messages at once from the stream's leader. `JetStreamManagement.getMessage` would
  /// take a round trip for each, and may ask a replica that does not have the message yet.
  private static List<byte[]> fetch(Connection nats, List<Long> sequences) throws IOException {
    List<CompletableFuture<Message>> responses = new ArrayList<>();
    for (long sequence : sequences) {
      byte[] request = ("{\"seq\":" + sequence + "}").getBytes(StandardCharsets.US_ASCII);
      responses.add(nats.requestWithTimeout("$JS.API.STREAM.MSG.GET.vexor", request, TIMEOUT));
    }
    List<byte[]> payloads = new ArrayList<>();
    for (CompletableFuture<Message> response : responses) {
      JsonNode body = JSON.readTree(response.join().getData());
      if (body.has("message")) {
        payloads.add(body.path("message").required("data").binaryValue());
      } else if (body.path("error").path("err_code").asInt() != NO_MESSAGE_FOUND) {
        throw new IOException("cannot read a batch: " + body.path("error"));
      }
    }
    return payloads;
  }
}
