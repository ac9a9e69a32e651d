package org.vexor.bench.mainnet;

import io.grpc.Status;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.vexor.proto.CommitmentLevel;
import org.vexor.proto.GeyserGrpc;
import org.vexor.proto.SubscribeRequest;
import org.vexor.proto.SubscribeUpdate;
import org.vexor.serve.stream.grpc.GrpcClient;

/// A Yellowstone `Subscribe` client at `FINALIZED`, which subscribes again when its call ends. Not
/// thread-safe.
final class Subscriber implements AutoCloseable {
  /// Selects the transactions of a subscriber, and checks those that arrive. Thread-safe.
  interface Check {
    /// The request of the next call, without its commitment.
    SubscribeRequest.Builder request();

    void transaction(long slot, int index);

    void callEnded(Status end, boolean nodeKilled);
  }

  private static final int RETRY_MS = 250;

  private record Subscription(GrpcClient client, CompletableFuture<Status> end) {}

  private final InetSocketAddress server;
  private final Check check;
  private final Verdict verdict;
  private @Nullable Subscription subscription;
  private boolean nodeKilled;
  private long nextAttemptMs = Long.MIN_VALUE;

  Subscriber(InetSocketAddress server, Check check, Verdict verdict) {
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
      var request = check.request().setCommitment(CommitmentLevel.FINALIZED);
      try {
        SocketChannel.open(server).close();
        var client = new GrpcClient(server);
        subscription =
            new Subscription(
                client,
                client.subscribe(GeyserGrpc.getSubscribeMethod(), request.build(), this::accept));
        nodeKilled = false;
      } catch (IOException _) {
        // The node is starting. If it never listens, the stream is reported as incomplete.
      }
    }
  }

  private void accept(SubscribeUpdate update) {
    if (!update.hasTransaction()) {
      return; // a ping
    }
    var info = update.getTransaction().getTransaction();
    ByteBuffer signature = ByteBuffer.wrap(info.getSignature().toByteArray());
    long slot = signature.getLong(TransactionMix.SLOT_OFFSET);
    byte[] instructionData =
        info.getTransaction().getMessage().getInstructions(0).getData().toByteArray();
    if (info.getIndex() != signature.getInt(TransactionMix.INDEX_OFFSET)
        || TransactionMix.checksum(instructionData)
            != signature.getInt(TransactionMix.CHECKSUM_OFFSET)) {
      verdict.fail("gRPC: corrupt transaction", slot);
    }
    check.transaction(slot, signature.getInt(TransactionMix.INDEX_OFFSET));
  }

  @Override
  public void close() {
    if (subscription != null) {
      subscription.client().close();
      subscription = null;
    }
  }
}
