package org.vexor.bench.mainnet;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.vexor.node.stream.grpc.GrpcClient;
import org.vexor.node.stream.grpc.GrpcEnd;
import org.vexor.node.stream.grpc.ProtoReader;
import org.vexor.node.stream.grpc.ProtoWriter;

/// A Yellowstone `Subscribe` client for all transactions at `FINALIZED`, which subscribes again
/// when its call ends. Field numbers are those of geyser.proto. Not thread-safe.
final class Subscriber implements AutoCloseable {
  private static final int FINALIZED = 2;
  private static final int RETRY_MS = 250;

  private record Subscription(GrpcClient client, CompletableFuture<GrpcEnd> end) {}

  private final InetSocketAddress server;
  private final StreamCheck check;
  private final Verdict verdict;
  private @Nullable Subscription subscription;
  private boolean nodeKilled;
  private long nextAttemptMs = Long.MIN_VALUE;

  Subscriber(InetSocketAddress server, StreamCheck check, Verdict verdict) {
    this.server = server;
    this.check = check;
    this.verdict = verdict;
  }

  boolean isConnected() {
    return subscription != null;
  }

  void nodeKilled() {
    nodeKilled = true;
  }

  void poll() {
    if (subscription != null && subscription.end().isDone()) {
      check.callEnded(subscription.end().join(), nodeKilled);
      close();
    }
    if (subscription == null && Timeline.monotonicMs() >= nextAttemptMs) {
      nextAttemptMs = Timeline.monotonicMs() + RETRY_MS;
      var filter = new ProtoWriter().text(1, "all").message(2, new ProtoWriter());
      var request = new ProtoWriter().message(3, filter).number(6, FINALIZED);
      try {
        var client = new GrpcClient(server);
        subscription =
            new Subscription(
                client, client.call("/geyser.Geyser/Subscribe", List.of(request), this::accept));
        nodeKilled = false;
      } catch (IOException _) {
        // The node is starting. If it never listens, the stream is reported as incomplete.
      }
    }
  }

  private void accept(byte[] update) {
    byte[] info = field(field(update, 4), 1);
    if (info.length == 0) {
      return; // a ping
    }
    ByteBuffer signature = ByteBuffer.wrap(field(info, 1));
    long slot = signature.getLong(TransactionMix.SLOT_OFFSET);
    byte[] message = field(field(info, 3), 2);
    byte[] instructionData = field(field(message, 4), 3);
    if (TransactionMix.checksum(instructionData)
        != signature.getInt(TransactionMix.CHECKSUM_OFFSET)) {
      verdict.fail("gRPC: corrupt transaction", slot);
    }
    check.transaction(slot, signature.getInt(TransactionMix.INDEX_OFFSET));
  }

  private static byte[] field(byte[] message, int number) {
    var reader = new ProtoReader(message);
    while (reader.next()) {
      if (reader.field() == number) {
        return reader.bytes();
      }
    }
    return new byte[0];
  }

  @Override
  public void close() {
    if (subscription != null) {
      subscription.client().close();
      subscription = null;
    }
  }
}
