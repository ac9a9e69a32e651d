package org.vexor.examples.nats;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.PushSubscribeOptions;
import io.nats.client.Subscription;
import io.nats.client.api.ConsumerConfiguration;
import java.io.IOException;
import java.time.Duration;

/// Prints the finalized blocks in a stream.
public final class NatsConsumer {

  /// With the library's two minutes, the consumer would not leave a silent server in time.
  private static final Duration PING_INTERVAL = Duration.ofSeconds(3);

  /// After three missed heartbeats, the library creates a new consumer. That can take several
  /// attempts, because the cluster may place it on the silent server again.
  private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(1);

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  public static void main(String[] arguments) throws Exception {
    if (arguments.length < 1 || arguments.length > 3) {
      System.err.println("usage: NatsConsumer NATS_URL [STREAM [FIRST_SLOT]]");
      System.exit(2);
    }
    var printer =
        new FinalizedBlockReader.Listener() {
          @Override
          public void onBlock(FinalizedBlockReader.Block block, Checkpoint checkpoint) {
            IO.println("slot " + block.slot() + ": " + block.batches().size() + " batches");
          }

          @Override
          public void onGap(long firstSlot, long lastSlot, Checkpoint checkpoint) {
            IO.println("gap in slots " + firstSlot + " to " + lastSlot);
          }
        };
    String stream = arguments.length > 1 ? arguments[1] : "vexor";
    long firstSlot = arguments.length > 2 ? Long.parseLong(arguments[2]) : -1;
    consume(arguments[0], stream, Checkpoint.at(firstSlot), printer);
  }

  /// Reads the stream until the thread is interrupted, requests keep failing or the stream stalls.
  /// To resume, pass the last checkpoint that the listener has stored.
  public static void consume(
      String url, String stream, Checkpoint checkpoint, FinalizedBlockReader.Listener listener)
      throws IOException, JetStreamApiException, InterruptedException {
    Connection nats =
        Nats.connect(Options.builder().server(url).pingInterval(PING_INTERVAL).build());
    try {
      var fetcher = new BatchFetcher(nats, stream, REQUEST_TIMEOUT, RETRY_DELAY);
      var reader = new FinalizedBlockReader(checkpoint, fetcher, listener);
      var heartbeats = ConsumerConfiguration.builder().flowControl(HEARTBEAT_INTERVAL).build();
      var ordered =
          PushSubscribeOptions.builder().stream(stream)
              .ordered(true)
              .configuration(heartbeats)
              .build();
      Subscription statuses = nats.jetStream().subscribe(stream + ".slots", ordered);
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
}
