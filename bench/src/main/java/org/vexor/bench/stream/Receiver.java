package org.vexor.bench.stream;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.vexor.bench.process.MachineStalls;
import org.vexor.proto.GeyserGrpc;
import org.vexor.proto.SubscribeDeshredRequest;
import org.vexor.proto.SubscribeRequestFilterDeshredTransactions;
import org.vexor.proto.SubscribeRequestPing;
import org.vexor.serve.stream.grpc.GrpcClient;

/// Records when transactions arrive during one period.
@FunctionalInterface
interface Receiver {
  int TIMEOUT_MS = 30_000;

  /// Above that of the sender, which spins during a burst.
  int PRIORITY = 2;

  /// Asks for all transactions. The pong shows that the filter applies.
  SubscribeDeshredRequest REQUEST =
      SubscribeDeshredRequest.newBuilder()
          .setPing(SubscribeRequestPing.getDefaultInstance())
          .putDeshredTransactions(
              "all", SubscribeRequestFilterDeshredTransactions.getDefaultInstance())
          .build();

  /// Ends the recording, and returns it.
  List<Receipt> finish() throws IOException, InterruptedException;

  /// Subscribes with grpc-java.
  static Receiver ofGrpcJava(InetSocketAddress node) throws IOException, InterruptedException {
    Queue<Receipt> receipts = new ConcurrentLinkedQueue<>();
    var subscribed = new CountDownLatch(1);
    var client = new GrpcClient(node);
    var _ =
        client.subscribe(
            GeyserGrpc.getSubscribeDeshredMethod(),
            REQUEST,
            update -> {
              long nowNs = System.nanoTime();
              if (update.hasDeshredTransaction()) {
                receipts.add(Receipt.of(update, nowNs));
              } else if (update.hasPong()) {
                boolean _ = MachineStalls.setRealTime(PRIORITY);
                subscribed.countDown();
              }
            });
    if (!subscribed.await(TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
      client.close();
      throw new IOException("cannot subscribe to " + node);
    }
    return () -> {
      client.close();
      return List.copyOf(receipts);
    };
  }

  /// Reads the receipts of a process that decodes shreds itself. It writes those since the last
  /// connection as lines of [Receipt#line].
  static Receiver ofProcess(InetSocketAddress process) {
    return () -> {
      try (var socket = new Socket()) {
        socket.connect(process, TIMEOUT_MS);
        socket.setSoTimeout(TIMEOUT_MS);
        return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII)
            .lines()
            .map(Receipt::parse)
            .toList();
      }
    };
  }
}
