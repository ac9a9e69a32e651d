package org.vexor.turbine.tvu;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.YieldingIdleStrategy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.linux.Syscall;
import org.vexor.packet.Backend;
import org.vexor.packet.DropReason;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;
import org.vexor.packet.batch.BatchEngine;
import org.vexor.packet.memory.MemoryNetwork;
import org.vexor.packet.select.BackendPreference;
import org.vexor.packet.select.PacketEngines;
import org.vexor.packet.select.Selection;
import org.vexor.packet.uring.UringEngine;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Ed25519Verifier;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.crypto.SignatureVerifier;
import org.vexor.testkit.Allocations;
import org.vexor.testkit.Await;
import org.vexor.testkit.net.NetworkNamespace;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;
import org.vexor.turbine.block.AssemblerOptions;
import org.vexor.turbine.block.BlockChecks;
import org.vexor.turbine.block.BlockListener;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.shredder.Shredder;
import org.vexor.turbine.verify.SlotLeaders;

/// Runs the stages on dedicated threads, over real sockets.
final class DedicatedStagesTest {
  private static final int VERSION = 7;
  private static final Keypair LEADER = Keypair.fromSeed(new byte[32]);
  private static final int BATCHES = 200;
  private static final int BATCH_SHREDS = 16;

  private final Arena arena = Arena.ofAuto();
  private final List<MemorySegment> shreds = new ArrayList<>();

  /// The unprivileged backends.
  enum Sockets {
    BATCH,
    URING;

    PacketEngine open() {
      EngineOptions options = TvuReceiver.engineOptions(ThreadingMode.DEDICATED);
      try {
        return this == BATCH ? new BatchEngine(options) : new UringEngine(options);
      } catch (PortException e) {
        return abort("no " + this + " here: " + e.getMessage());
      }
    }
  }

  private static TvuReceiver receiver(PacketEngine engine, Endpoint bind) {
    return receiver(engine, bind, 0);
  }

  private static TvuReceiver receiver(PacketEngine engine, Endpoint bind, int verifiers) {
    return new TvuReceiver(
        new TvuReceiver.Wiring(
            engine,
            PortOptions.bind(bind).withReceiveBufferBytes(64 << 20),
            VERSION,
            SlotLeaders.always(LEADER.publicKey()),
            new Ed25519Verifier(),
            AssemblerOptions.live(BlockChecks.NONE),
            System::nanoTime,
            new BlockListener() {
              @Override
              public void finished(BlockSummary block) {}

              @Override
              public void abandoned(BlockSummary partial, AbandonReason reason) {}
            },
            ShredSink.NONE),
        ThreadingMode.DEDICATED,
        new Parallelism(
            List.of(),
            Stream.<SignatureVerifier>generate(Ed25519Verifier::new).limit(verifiers).toList()));
  }

  /// Generates slots of three FEC sets each.
  private void generateSlots(long first, int count) {
    var shredder = new Shredder(new Ed25519Signer(LEADER)::sign, VERSION);
    byte[] batch = new byte[80_000];
    for (long slot = first; slot < first + count; slot++) {
      shredder.startSlot(slot, slot - 1, new byte[32]);
      shredder.shred(
          batch,
          0,
          batch.length,
          1,
          true,
          (bytes, offset, length) ->
              shreds.add(
                  arena
                      .allocate(length)
                      .copyFrom(MemorySegment.ofArray(bytes).asSlice(offset, length))));
    }
  }

  /// Sends all shreds, with flow control so that the receiver's buffer cannot overflow.
  private long sendAll(PacketEngine engine, PacketPort from, TvuReceiver to) {
    long sent = 0;
    for (MemorySegment shred : shreds) {
      while (!from.send(shred, 0, (int) shred.byteSize(), to.port().localEndpoint())) {
        engine.doWork();
      }
      if (++sent % 64 == 0) {
        engine.doWork();
        long target = sent - 512;
        Await.until(() -> to.port().counters().received() >= target);
      }
    }
    Await.until(
        () -> {
          engine.doWork();
          return from.queued() == 0;
        });
    return sent;
  }

  private static AgentRunner start(Agent agent, List<Throwable> failures) {
    var runner = new AgentRunner(YieldingIdleStrategy.INSTANCE, failures::add, null, agent);
    AgentRunner.startOnThread(runner);
    return runner;
  }

  @ParameterizedTest
  @EnumSource(Sockets.class)
  void completesBlocksAndCountsEveryDatagram(Sockets sockets) {
    generateSlots(100, 30);
    var failures = new ArrayList<Throwable>();
    TvuReceiver receiver = receiver(sockets.open(), Endpoint.loopback(0));
    long sent;
    try (var sender = new BatchEngine(EngineOptions.DEFAULT);
        var _ = start(receiver.stages().get(1), failures);
        var _ = start(receiver.stages().get(0), failures)) {
      PacketPort from = sender.open(PortOptions.bind(Endpoint.loopback(0)), (_, _) -> {});
      sent = sendAll(sender, from, receiver);
      Await.until(
          () -> receiver.counters().datagrams() == sent && receiver.counters().unaccounted() == 0);
    }
    assertEquals(List.of(), failures);
    assertEquals(30, receiver.finishedBlocks());
    assertEquals(0, receiver.counters().unaccounted());
    assertEquals(0, receiver.port().counters().dropped(DropReason.RECEIVE_NO_FRAME));
  }

  /// The burst is larger than all queues together, and a later stage runs only when the earlier
  /// ones cannot.
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void aBurstWaitsInTheReceiveBufferWhileAQueueIsFull(int verifiers) {
    generateSlots(100, 100);
    var network = new MemoryNetwork(1, System::nanoTime);
    TvuReceiver receiver =
        receiver(
            network.engine(EngineOptions.DEFAULT.withFrames(32_768, 64)),
            Endpoint.loopback(1),
            verifiers);
    try (PacketEngine sender = network.engine(EngineOptions.DEFAULT)) {
      PacketPort from = sender.open(PortOptions.bind(Endpoint.loopback(2)), (_, _) -> {});
      for (MemorySegment shred : shreds) {
        assertTrue(from.send(shred, 0, (int) shred.byteSize(), Endpoint.loopback(1)));
        sender.doWork();
      }
    }
    while (receiver.stages().stream().anyMatch(stage -> ((Stage) stage).doWork() > 0)) {}
    assertEquals(shreds.size(), receiver.counters().datagrams());
    assertEquals(0, receiver.counters().shedCount(ShedReason.VERIFY_QUEUE_FULL));
    assertEquals(100, receiver.finishedBlocks());
    receiver.onClose();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void aStageWakesTheNext(int verifiers) {
    generateSlots(100, 3);
    TvuReceiver receiver = receiver(Sockets.BATCH.open(), Endpoint.loopback(0), verifiers);
    List<Thread> threads =
        IntStream.range(1, receiver.stages().size())
            .mapToObj(
                stage ->
                    Thread.ofPlatform()
                        .daemon()
                        .start(
                            () -> {
                              while (!Thread.interrupted()) {
                                receiver.input(stage).orElseThrow().await(Await.LONG_SLEEP_NS);
                                ((Stage) receiver.stages().get(stage)).doWork();
                              }
                            }))
            .toList();
    Await.until(
        () -> threads.stream().allMatch(thread -> thread.getState() == Thread.State.TIMED_WAITING));
    try (var sender = new BatchEngine(EngineOptions.DEFAULT);
        var _ = start(receiver.stages().getFirst(), new ArrayList<>())) {
      sendAll(sender, sender.open(PortOptions.bind(Endpoint.loopback(0)), (_, _) -> {}), receiver);
      Await.until(() -> receiver.finishedBlocks() > 0);
    } finally {
      threads.forEach(Thread::interrupt);
    }
  }

  /// Measures allocation from the socket through the filter to the queue.
  @ParameterizedTest
  @EnumSource(Sockets.class)
  void receptionAllocatesNothing(Sockets sockets) {
    generateSlots(100, 20);
    TvuReceiver receiver = receiver(sockets.open(), Endpoint.loopback(0));
    try (var sender = new BatchEngine(EngineOptions.DEFAULT)) {
      PacketPort from = sender.open(PortOptions.bind(Endpoint.loopback(0)), (_, _) -> {});
      assertReceptionAllocatesNothing(receiver, sender, from);
      receiver.onClose();
    }
  }

  /// Measures the same with AF_XDP.
  @Test
  @RequiresRoot
  void receptionFromAfXdpAllocatesNothing() {
    generateSlots(100, 20);
    try (VirtualHosts hosts = VirtualHosts.create("vxtvu")) {
      TvuReceiver receiver = receiverOn(hosts.left());
      try (PacketEngine sender = in(hosts.right(), () -> new BatchEngine(EngineOptions.DEFAULT))) {
        PacketPort from =
            in(
                hosts.right(),
                () -> sender.open(PortOptions.bind(at(hosts.right(), 9000)), (_, _) -> {}));
        assertEquals(Backend.AF_XDP, receiver.engine().report().backend());
        assertReceptionAllocatesNothing(receiver, sender, from);
      } finally {
        receiver.onClose();
      }
    }
  }

  private static TvuReceiver receiverOn(VirtualHosts.Host host) {
    Selection selection =
        Selection.automatic(at(host, 9004))
            .withPreference(BackendPreference.AF_XDP)
            .withEngine(TvuReceiver.engineOptions(ThreadingMode.DEDICATED));
    return in(host, () -> receiver(PacketEngines.open(selection), selection.bind()));
  }

  private static Endpoint at(VirtualHosts.Host host, int port) {
    return Endpoint.parse(host.ipv4() + ":" + port);
  }

  private static <T> T in(VirtualHosts.Host host, Supplier<T> work) {
    try (var _ = NetworkNamespace.enter(host.path())) {
      return work.get();
    }
  }

  private void assertReceptionAllocatesNothing(
      TvuReceiver receiver, PacketEngine sender, PacketPort from) {
    // A batch takes at most two system calls.
    Allocations.assertAtMost(
        () -> 2 * BATCHES * Allocations.perSystemCall(Syscall.GETPID::call),
        () -> allocatedByReception(receiver, sender, from));
  }

  /// Returns the bytes that the receive stage allocates for [#BATCHES] batches of shreds.
  private long allocatedByReception(TvuReceiver receiver, PacketEngine sender, PacketPort from) {
    var reception = (ReceiveAgent) receiver.stages().get(0);
    var verification = (VerifyAgent) receiver.stages().get(1);
    long allocated = 0;
    for (int batch = 0; batch < BATCHES; batch++) {
      long received = receiver.counters().datagrams();
      for (int i = 0; i < BATCH_SHREDS; i++) {
        MemorySegment shred = shreds.get((int) ((received + i) % shreds.size()));
        Endpoint to = receiver.port().localEndpoint();
        assertTrue(from.send(shred, 0, (int) shred.byteSize(), to));
      }
      sender.doWork();
      allocated +=
          Allocations.of(
              () -> {
                while (receiver.counters().datagrams() < received + BATCH_SHREDS) {
                  reception.doWork();
                }
              });
      verification.doWork();
    }
    return allocated;
  }
}
