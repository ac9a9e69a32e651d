package org.vexor.tpu;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.ChannelOption;
import io.netty.channel.FixedRecvByteBufAllocator;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.memory.Impairment;
import org.vexor.packet.memory.MemoryNetwork;
import org.vexor.packet.select.PacketEngines;
import org.vexor.quic.Application;
import org.vexor.quic.CloseReason;
import org.vexor.quic.EndpointOptions;
import org.vexor.quic.MessageHandler;
import org.vexor.quic.PortLoops;
import org.vexor.quic.QuicConnection;
import org.vexor.quic.QuicServer;
import org.vexor.quic.admission.ConnectionLimits;
import org.vexor.quic.cache.CacheObserver;
import org.vexor.quic.message.MessageReceiver;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;
import org.vexor.tpu.send.LeaderPaths;
import org.vexor.tpu.send.QuicSender;
import org.vexor.tpu.send.SenderOptions;
import org.vexor.tpu.send.TpuTarget;
import org.vexor.tpu.server.ServerLimits;
import org.vexor.tpu.server.Stakes;
import org.vexor.tpu.server.TpuServer;

/// Tests delivery from a QUIC sender to a server: bursts, stream order and event loop setups.
final class DeliveryTest {
  private static final SenderOptions OPTIONS =
      SenderOptions.DEFAULT.withAckTimeout(Duration.ofSeconds(30));
  private static final ServerLimits HIGH_LIMITS =
      ServerLimits.DEFAULT
          .withRates(1_000_000, 1_000_000)
          .withNewConnections(1_000, 1_000)
          .withConnectionsPerPeer(1_000, 1_000);

  private final TpuLab lab = new TpuLab();

  @AfterEach
  void closeLab() {
    lab.close();
  }

  private TpuLab.Transfer request(TpuTarget target, int sizeBytes) {
    return lab.transfer(target).withSize(sizeBytes);
  }

  /// Starts a sender, sends one transaction to `target`, and waits for its acknowledgement.
  private QuicSender connectedSender(LeaderPaths paths, TpuTarget target) {
    QuicSender sender =
        QuicSender.start(
            paths, OPTIONS, paths.timer(), new SplittableRandom(1), CacheObserver.NONE);
    lab.send(sender, request(target, 100));
    TpuLab.await("the first acknowledgement", () -> lab.events.acknowledged.get() == 1);
    return sender;
  }

  @Test
  void sendsABurstOf100BeforeTheFirstAcknowledgement() {
    var network = new MemoryNetwork(1);
    try (PortLoops loops = PortLoops.start("tpu", 1, () -> network.engine(EngineOptions.DEFAULT));
        TpuServer server =
            TpuServer.start(
                loops, TpuLab.anyPort(), 1, lab.serverKey, HIGH_LIMITS, Stakes.NONE, lab.received);
        LeaderPaths paths = LeaderPaths.direct(loops, TpuLab.anyPort(), 1, lab.clientKey);
        QuicSender sender = connectedSender(paths, lab.target(server))) {
      // Drop all packets. Without acknowledgements, the sender can use only the initial congestion
      // window.
      network.impair(Impairment.NONE.withLoss(1));
      for (int i = 0; i < 100; i++) {
        lab.send(sender, request(lab.target(server), 1_232));
      }
      TpuLab.await("100 more transactions in flight", () -> lab.events.sent.get() == 101);
      assertEquals(1, lab.events.acknowledged.get());
      network.impair(Impairment.NONE);
      TpuLab.await(
          "the arrival of the 100 retransmitted transactions",
          () -> lab.received.count.get() == 101);
    }
  }

  @Test
  void doesNotInterleaveTransactionsThatSpanPackets() {
    var network = new MemoryNetwork(1);
    var handler = new PartialStreamRecorder();
    try (PortLoops loops = PortLoops.start("tpu", 1, () -> network.engine(EngineOptions.DEFAULT));
        QuicServer server =
            QuicServer.bind(
                // One packet per read makes the server process its streams after every packet.
                loops
                    .transport()
                    .withOption(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new FixedRecvByteBufAllocator(2_048).maxMessagesPerRead(1)),
                TpuLab.anyPort(),
                1,
                LeaderPaths.tls(lab.serverKey),
                EndpointOptions.DEFAULT,
                ConnectionLimits.DEFAULT,
                new Application.Messages(_ -> handler, 4_096, Duration.ofSeconds(30)));
        LeaderPaths paths = LeaderPaths.direct(loops, TpuLab.anyPort(), 1, lab.clientKey)) {
      var target = new TpuTarget(Pubkey.ZERO, server.localAddress());
      try (QuicSender sender = connectedSender(paths, target)) {
        // Submit on the event loop, so that all transactions are queued before the first packet is
        // sent.
        loops
            .executor()
            .execute(
                () -> {
                  for (int i = 0; i < 20; i++) {
                    lab.send(sender, request(target, 4_096));
                  }
                });
        TpuLab.await("the arrival of all 21 transactions", () -> handler.messageCount.get() == 21);
      }
      assertEquals(0, handler.maxPartialStreams.get());
    }
  }

  /// Counts messages. Whenever one completes, it also records how many other streams are partly
  /// received, and keeps the maximum.
  private static final class PartialStreamRecorder implements MessageHandler {
    final AtomicInteger messageCount = new AtomicInteger();
    final AtomicInteger maxPartialStreams = new AtomicInteger();
    private Runnable samplePartialStreams = () -> {};

    @Override
    public void opened(QuicConnection connection, MessageReceiver receiver) {
      samplePartialStreams =
          () -> maxPartialStreams.accumulateAndGet(receiver.unfinished(), Math::max);
      boolean _ = receiver.read(System.nanoTime());
    }

    @Override
    public int allowance() {
      return Integer.MAX_VALUE;
    }

    @Override
    public void message(ByteBuffer bytes) {
      samplePartialStreams.run();
      messageCount.incrementAndGet();
    }

    @Override
    public void refused(Refusal reason) {}

    @Override
    public void closed(QuicConnection connection, CloseReason reason) {}
  }

  @Test
  void spreadsClientsOverTwoEventLoops() {
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    try (PortLoops loops = startTwoLoops();
        TpuServer server =
            TpuServer.start(
                loops,
                TpuLab.anyPort(),
                2,
                lab.serverKey,
                HIGH_LIMITS,
                Stakes.NONE,
                (_, _) -> threads.add(Thread.currentThread()))) {
      // The kernel assigns each client to a loop by a hash of its source port. The chance that all
      // 40 clients get the same loop is 1 in 2^39.
      for (int clientCount = 1; clientCount <= 40 && threads.size() < 2; clientCount++) {
        lab.send(lab.sender(Keypair.generate(), OPTIONS), lab.transfer(lab.target(server)));
        int expectedAcks = clientCount;
        TpuLab.await(
            "the acknowledgement of the new client's transaction",
            () -> lab.events.acknowledged.get() == expectedAcks);
      }
      assertEquals(2, threads.size());
    }
  }

  @Test
  void doesNotShareItsPortWithAnotherServer() {
    try (PortLoops loops = startTwoLoops();
        TpuServer server =
            TpuServer.start(
                loops,
                TpuLab.anyPort(),
                2,
                lab.serverKey,
                HIGH_LIMITS,
                Stakes.NONE,
                lab.received)) {
      var bindFailure =
          assertThrows(
              IllegalStateException.class,
              () ->
                  TpuServer.start(
                      loops,
                      server.localAddress(),
                      2,
                      lab.serverKey,
                      HIGH_LIMITS,
                      Stakes.NONE,
                      lab.received));
      assertTrue(bindFailure.toString().contains("in use"), bindFailure::getMessage);
    }
  }

  private static PortLoops startTwoLoops() {
    return PortLoops.start("tpu", 2, () -> PacketEngines.local(EngineOptions.DEFAULT));
  }

  @Test
  void deliversFromABusyPollingLoop() {
    TpuServer server = lab.server();
    try (PortLoops loops =
            PortLoops.startBusyPolling("tpu", 1, () -> PacketEngines.local(EngineOptions.DEFAULT));
        LeaderPaths paths = LeaderPaths.direct(loops, TpuLab.anyPort(), 1, lab.clientKey);
        QuicSender _ = connectedSender(paths, lab.target(server))) {
      assertEquals(1, lab.received.count.get());
    }
  }

  @Test
  void warmUpDeliversTransactionsUnlessCancelled() {
    assertTrue(SendPathWarmUp.run(() -> false) > 1_000);
    assertEquals(0, SendPathWarmUp.run(() -> true));
  }
}
