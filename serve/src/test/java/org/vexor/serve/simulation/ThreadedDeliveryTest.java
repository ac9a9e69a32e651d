package org.vexor.serve.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.runtime.VexorNode;
import org.vexor.runtime.finality.ChainLimits;
import org.vexor.serve.simulation.FaultSchedule.Fault;
import org.vexor.serve.simulation.FaultSchedule.Kind;
import org.vexor.serve.stream.StreamBuffers;
import org.vexor.serve.stream.StreamConfig;
import org.vexor.serve.stream.StreamRig;
import org.vexor.serve.stream.StreamService;
import org.vexor.serve.stream.access.StreamLimits;
import org.vexor.serve.stream.sse.SseConfig;
import org.vexor.turbine.store.ChainEntry;

/// Checks the delivery guarantee of [SimulationTest] on a node that runs on its own threads, with
/// real gRPC and HTTP clients. The cluster produces a block only when the node has recorded the
/// previous ones, so a loaded machine makes the test slower but causes no gap.
final class ThreadedDeliveryTest {
  private static final long START = ScriptedChain.FIRST_SLOT;

  @Test
  void lookupTablesThatArriveDuringABatchLoseNoTransaction(@TempDir Path directory)
      throws Exception {
    try (var rig =
        new Rig(
            ScriptedChain.regular(1_500),
            List.of(),
            StreamBuffers.DEFAULT,
            Scenario.SEGMENTED_LEDGER,
            directory)) {
      // The node pauses for 400 ms between retries for tables. Only after that pause does it fetch
      // a table while it is still delivering the batch that first uses it.
      rig.run(START + 48, Duration.ofMillis(500 / ScriptedChain.SLOTS_PER_TABLE));
    }
  }

  @Test
  void diskErrorsLoseOnlyTheBlocksThatCouldNotBeWritten(@TempDir Path directory) throws Exception {
    List<Fault> faults =
        List.of(
            new Fault(Kind.DISK_READ_ERRORS, START + 10, START + 25),
            new Fault(Kind.DISCONNECTS, START + 10, START + 60),
            new Fault(Kind.DISK_READ_ERRORS, START + 42, START + 70),
            new Fault(Kind.DISK_WRITE_ERRORS, START + 74, START + 75));
    // The event log is so small that a consumer that is behind must read the ledger. The ledger
    // seals a segment every few blocks, after which the index of that segment is only on disk.
    var buffers = new StreamBuffers(2 << 10, 1 << 20, 128 << 20);
    try (var rig =
        new Rig(ScriptedChain.regular(1), faults, buffers, Scenario.PURGING_LEDGER, directory)) {
      rig.disk.fillFinalityLog(20);
      rig.run(START + 40, Duration.ZERO);
      rig.run(START + 85, Duration.ZERO);
    }
  }

  /// A cluster, a ledger and subscribers, which outlive the runs of a node.
  private static final class Rig implements AutoCloseable {
    /// Repair never gives up.
    private static final ChainLimits LIMITS = new ChainLimits(true, 1_000, Duration.ofDays(1));

    private static final InetSocketAddress ANY_PORT =
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    final SimulatedDisk disk;
    private final FaultSchedule faults;
    private final long ledgerBytes;
    private final StreamConfig streamConfig;
    private final SimulatedCluster cluster;
    private final NodeObserver observer;
    private final Subscribers subscribers;

    Rig(
        ScriptedChain chain,
        List<Fault> faultList,
        StreamBuffers buffers,
        long ledgerBytes,
        Path directory)
        throws IOException {
      var random = new SplittableRandom(1);
      faults = new FaultSchedule(faultList);
      this.ledgerBytes = ledgerBytes;
      streamConfig =
          new StreamConfig(
              Optional.of(StreamRig.grpcConfig(ANY_PORT)),
              Optional.of(new SseConfig(ANY_PORT, List.of())),
              Optional.empty(),
              Optional.empty(),
              StreamLimits.DEFAULT,
              1 << 20,
              buffers);
      cluster = new SimulatedCluster(chain, faults, random.split(), directory.resolve("cluster"));
      disk = new SimulatedDisk(directory.resolve("ledger"), faults, cluster::slot, 1);
      observer = new NodeObserver(cluster, faults, ledgerBytes, _ -> {});
      // `SubscribeEntries` has no ping to show where its stream begins. The others are left out
      // so that the test also runs against release 0.2.0.
      var kinds =
          EnumSet.complementOf(
              EnumSet.of(
                  GrpcSubscriber.Kind.ENTRIES,
                  GrpcSubscriber.Kind.BLOCKS,
                  GrpcSubscriber.Kind.ALL_BLOCKS,
                  GrpcSubscriber.Kind.CHANGING));
      subscribers = new Subscribers(observer, kinds, faults, random);
    }

    /// Starts a node, produces the blocks before `endSlot`, waits until all subscribers have caught
    /// up, and stops the node.
    void run(long endSlot, Duration minSlotTime) throws Exception {
      var streams = new StreamService(streamConfig);
      var eventsUri = new CompletableFuture<URI>();
      var config =
          cluster
              .join(0, faults)
              .ledger(disk.mount())
              .ledgerBytes(ledgerBytes)
              .repair(LIMITS)
              .warmUp(Optional.empty())
              .listener(observer)
              .service(observer)
              .service(streams)
              .log(
                  (_, message) -> {
                    if (message.endsWith("/entries")) {
                      eventsUri.complete(URI.create(message.substring(message.indexOf("http"))));
                    }
                  });
      try (VexorNode node = VexorNode.start(config.build());
          var transport =
              new SocketTransport(
                  (InetSocketAddress) streams.grpcAddress().orElseThrow(),
                  eventsUri.getNow(null))) {
        while (cluster.slot() < endSlot) {
          long slotEndNs = System.nanoTime() + minSlotTime.toNanos();
          do {
            cluster.step();
            subscribers.step(transport);
          } while (cluster.stepsInSlot() > 0);
          await(
              node,
              transport,
              () ->
                  Optional.of("the node has finalized only up to " + observer.nextSlot())
                      .filter(_ -> !isRecorded(node) || System.nanoTime() - slotEndNs < 0));
        }
        await(node, transport, () -> subscribers.backlog(endSlot - 1));
        subscribers.disconnect();
      }
    }

    /// Whether the ledger's chain has all it can: each block carries its parent's certificate.
    private boolean isRecorded(VexorNode node) {
      var last = node.context().ledger().orElseThrow().content().finality().last();
      return last.map(ChainEntry::lastSlot).orElse(START - 1) >= cluster.slot() - 2;
    }

    /// Runs the validators and the subscribers until `obstacle` is empty.
    private void await(
        VexorNode node, StreamTransport transport, Supplier<Optional<String>> obstacle)
        throws InterruptedException {
      long deadlineNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
      for (var reason = obstacle.get(); reason.isPresent(); reason = obstacle.get()) {
        // Throws if the node has failed.
        node.termination().getNow(null);
        assertTrue(System.nanoTime() - deadlineNs < 0, reason.get());
        cluster.stepWithinSlot();
        subscribers.step(transport);
        Thread.sleep(5);
      }
    }

    @Override
    public void close() throws IOException {
      cluster.close();
    }
  }
}
