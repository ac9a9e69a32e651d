package org.vexor.bench.stream;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import org.vexor.bench.turbine.SyntheticSlots;
import org.vexor.linux.process.TimeSlice;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.NodeContext;
import org.vexor.runtime.Service;
import org.vexor.runtime.VexorNode;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.tvu.IdleMode;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.turbine.entries.EntryStream;
import org.vexor.turbine.entries.LiveBlocks;
import org.vexor.turbine.entries.StreamEvent;
import org.vexor.turbine.entries.StreamLock;
import org.vexor.turbine.verify.SlotLeaders;

/// Runs a node in this process with a spinning TVU thread, and records when its entries arrive:
/// `PORT`. Shreds go to that UDP port, and [Receiver#ofProcess] reads from the next TCP port.
public final class EmbeddedReceiver implements Service {
  @SuppressWarnings("ArrayRecordComponent") // instances are never compared
  private record Entries(long timeNs, long slot, byte[] bytes) {}

  private final Queue<Entries> received = new ConcurrentLinkedQueue<>();

  private EmbeddedReceiver() {}

  /// Runs until the process is terminated.
  public static void main(String[] arguments)
      throws IOException, ConfigException, InterruptedException {
    int port = Integer.parseInt(arguments[0]);
    boolean _ = TimeSlice.set(TimeSlice.SHORTEST_NS); // as `vexor run` does
    var receiver = new EmbeddedReceiver();
    NodeConfig config =
        NodeConfig.builder()
            .tvuBind("127.0.0.1:" + port)
            .shredVersion(SyntheticSlots.SHRED_VERSION)
            .leaders(SlotLeaders.always(SyntheticSlots.leader().publicKey()))
            .idle(IdleMode.SPIN)
            .service(receiver)
            .build();
    try (var _ = VexorNode.start(config);
        var server = new ServerSocket(port + 1, 1, InetAddress.getLoopbackAddress())) {
      System.out.println("ready");
      while (true) {
        receiver.report(server.accept());
      }
    }
  }

  @Override
  public void prepare(NodeContext node) {
    var blocks = new LiveBlocks(this::onEvent, this::onEvent, () -> Long.MAX_VALUE, 0);
    var lock = new StreamLock(System::nanoTime);
    Executor thread = Executors.newSingleThreadExecutor();
    var stream =
        new EntryStream(
            blocks, task -> thread.execute(() -> lock.run(task)), lock, Optional.empty());
    node.subscriptions().entries(stream);
  }

  private void onEvent(StreamEvent event) {
    if (event instanceof StreamEvent.Batch batch) {
      received.add(new Entries(System.nanoTime(), batch.slot(), batch.bytes()));
    }
  }

  private void report(Socket client) throws IOException {
    var reader = new EntryBatchReader();
    try (client;
        var out =
            new PrintStream(
                new BufferedOutputStream(client.getOutputStream()),
                false,
                StandardCharsets.US_ASCII)) {
      for (Entries next = received.poll(); next != null; next = received.poll()) {
        var _ = reader.wrap(next.bytes(), 0, next.bytes().length);
        while (reader.nextEntry()) {
          while (reader.nextTransaction()) {
            var signature =
                ByteBuffer.wrap(next.bytes()).position(reader.transaction().signatureOffset(0));
            out.println(Receipt.of(next.slot(), signature, next.timeNs()).line());
          }
        }
      }
    }
  }
}
