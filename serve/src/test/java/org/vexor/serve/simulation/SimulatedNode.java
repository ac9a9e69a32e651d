package org.vexor.serve.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.agrona.concurrent.Agent;
import org.jspecify.annotations.Nullable;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.VexorNode;
import org.vexor.runtime.finality.ChainLimits;
import org.vexor.runtime.status.ConfigException;
import org.vexor.serve.simulation.FaultSchedule.Kind;
import org.vexor.serve.stream.SimulatedStreams;
import org.vexor.turbine.block.SlotProgress;

/// One node of a [Simulation] with its disk and its consumers, across crashes and restarts.
final class SimulatedNode implements AutoCloseable {
  private static final ChainLimits LIMITS = new ChainLimits(true, 1_000, Duration.ofSeconds(7));

  private static final Map<String, Kind> STALLS =
      Map.of("transactions", Kind.STALLED_CLIENTS, "ledger", Kind.DISK_STALL);

  /// A running node.
  private record Instance(
      VexorNode node, SimulatedStreams streams, GossipObserver gossip, NodeReadiness readiness) {}

  final NodeObserver observer;
  private final int number;
  private final long ledgerBytes;
  private final FaultSchedule faults;
  private final SimulatedCluster cluster;
  private final SimulatedBroker.Connection broker;
  private final SplittableRandom random;
  private final Consumer<String> trace;
  private final SimulatedDisk disk;
  private final Optional<Subscribers> subscribers;
  private final Optional<LibraryConsumer> library;
  private @Nullable Instance instance;

  /// The step of a slot in which the node crashes or starts: before, during or after the arrival of
  /// the slot's block.
  private int faultStep;

  /// Creates a node that is not running yet.
  ///
  /// @param number 0 for the first node, the only one with subscribers
  SimulatedNode(
      int number,
      Scenario.Node setup,
      SimulatedCluster cluster,
      SimulatedBroker.Connection broker,
      Path directory,
      SplittableRandom random,
      Consumer<String> trace)
      throws IOException {
    this.number = number;
    this.cluster = cluster;
    this.broker = broker;
    this.random = random;
    this.trace = trace;
    ledgerBytes = setup.ledgerBytes();
    faults = setup.faults();
    observer = new NodeObserver(cluster, faults, ledgerBytes, trace);
    disk = new SimulatedDisk(directory, faults, cluster::slot, random.nextLong());
    var kinds = EnumSet.allOf(GrpcSubscriber.Kind.class);
    if (faults.isActive(Kind.PREMATURE_BLOCK, 0, Long.MAX_VALUE)) {
      // That block's lookup table does not exist yet. The call would wait for it until its timeout
      // of 60 s, which is longer than a run.
      kinds.remove(GrpcSubscriber.Kind.BLOCKS);
    }
    subscribers =
        Optional.of(new Subscribers(observer, kinds, faults, random.split()))
            .filter(_ -> number == 0);
    library =
        Optional.of(new LibraryConsumer(observer)).filter(_ -> number == 0 && observer.hasLedger());
    if (number == 0 && observer.hasLedger() && random.nextInt(4) == 0) {
      trace.accept("the log of the finalized chain is nearly full");
      disk.fillFinalityLog(random.nextInt(1, 40));
    }
  }

  /// Applies the faults of the current slot, and runs the node and its consumers for one step.
  ///
  /// @param mayStart whether the node may start if it is down
  /// @param natsSlot the last slot that a consumer of the NATS stream has received as a block
  void step(boolean mayStart, long natsSlot) throws IOException, InterruptedException {
    long slot = cluster.slot();
    boolean isFaultStep = cluster.stepsInSlot() == faultStep;
    if (isFaultStep && faults.isActive(Kind.CRASH, slot)) {
      crash();
    } else if (isFaultStep && instance == null && mayStart) {
      start();
    }
    if (instance == null) {
      return;
    }
    if (isFaultStep && observer.hasLedger() && faults.isActive(Kind.DISK_CORRUPTION, slot)) {
      disk.corruptSegment();
    }
    VexorNode node = instance.node();
    // A node cannot find its repair peers with a wrong clock, and would have unavoidable gaps.
    cluster.clockOffsetMs = instance.gossip().hasJoined() ? faults.clockOffsetMs(slot) : 0;
    for (int cycles = 0; node.doWork() > 0; cycles++) {
      assertTrue(cycles < 1_000, "the node must become idle within 1,000 cycles");
    }
    // Throws if the node has failed.
    node.termination().getNow(null);
    instance.gossip().check();
    cluster.clockOffsetMs = 0;
    if (!faults.isActive(Kind.STREAM_THREAD_STALL, cluster.slot())) {
      var transport = new InProcessTransport(instance.streams());
      subscribers.ifPresent(clients -> clients.step(transport));
      instance.streams().step(cluster.nanoTime());
    }
    broker.setDown(faults.isActive(Kind.NATS_OUTAGE, slot));
    broker.setRoundTrip(Duration.ofMillis(faults.isActive(Kind.NATS_LATENCY, slot) ? 50 : 0));
    if (!broker.isBlocked()) {
      instance.streams().publish();
    }
    instance.readiness().check(node, natsSlot);
  }

  private void start() throws InterruptedException {
    var streams = new SimulatedStreams(broker);
    var readiness = new NodeReadiness(cluster, faults, observer.hasLedger(), trace);
    NodeConfig.Builder config =
        cluster
            .join(number, faults)
            .repair(LIMITS)
            .listener(observer)
            .listener(readiness)
            .service(observer)
            .service(streams)
            .log(this::log);
    if (observer.hasLedger()) {
      config.ledger(disk.mount()).ledgerBytes(ledgerBytes);
    }
    library.ifPresent(consumer -> config.service(consumer.resume()));
    try {
      VexorNode node = VexorNode.startEmbedded(config.build());
      node.context().supervisor().decorate(this::withStalls);
      instance = new Instance(node, streams, new GossipObserver(node, cluster), readiness);
    } catch (ConfigException e) {
      assertTrue(disk.isFailing(), () -> "the node does not start: " + e.getMessage());
      trace.accept("cannot start: " + e.getMessage());
      return;
    }
    faultStep = random.nextInt(5);
    if (observer.nextSlot() >= 0) {
      resendOldBlocks();
    }
  }

  private void log(System.Logger.Level level, String message) {
    assertTrue(
        level != System.Logger.Level.ERROR || message.contains(SimulatedDisk.ERROR), message);
    trace.accept(message.lines().findFirst().orElse(""));
  }

  /// Makes the consumer of the library stall with the other clients, and the ledger with its disk.
  private Agent withStalls(Agent agent) {
    Kind stall = STALLS.get(agent.roleName());
    return new Agent() {
      @Override
      public int doWork() throws Exception {
        disk.agent = agent.roleName();
        try {
          return stall != null && faults.isActive(stall, cluster.slot()) ? 0 : agent.doWork();
        } finally {
          disk.agent = "";
        }
      }

      @Override
      public void onClose() {
        agent.onClose();
      }

      @Override
      public String roleName() {
        return agent.roleName();
      }
    };
  }

  /// After some restarts, the first shreds are those of the chain's first blocks, or of the losing
  /// blocks of slots that have been finalized.
  private void resendOldBlocks() {
    ScriptedChain chain = cluster.chain;
    if (random.nextInt(3) == 0) {
      trace.accept("old blocks arrive");
      cluster.resend(chain.blocks.headMap(ScriptedChain.FIRST_SLOT + 3).values(), number);
    }
    if (random.nextInt(3) == 0) {
      trace.accept("old losing blocks arrive");
      cluster.resend(chain.losingBlocks.headMap(observer.nextSlot()).values(), number);
    }
  }

  private void crash() throws IOException {
    if (instance == null) {
      return;
    }
    trace.accept("crash");
    close();
    if (observer.hasLedger() && random.nextInt(4) == 0) {
      trace.accept("the index files are lost");
      disk.deleteIndexFiles();
    }
  }

  /// Describes what keeps the node or one of its consumers from having caught up to `slot`.
  Optional<String> backlog(long slot) {
    if (instance == null || observer.nextSlot() < cluster.slot() - 3) {
      return Optional.of("node " + number + " has finalized only up to " + observer.nextSlot());
    }
    VexorNode node = instance.node();
    return node.notReadyReason()
        .or(() -> staleBlock(node))
        .or(() -> subscribers.flatMap(clients -> clients.backlog(slot)))
        .or(() -> library.flatMap(consumer -> consumer.backlog(slot)));
  }

  /// Describes an incomplete block that the node still holds, although its chain has passed it.
  /// Slots before the chain's first block are left to the assembler's age limit.
  private Optional<String> staleBlock(VexorNode node) {
    long firstSlot =
        Objects.requireNonNullElse(
            cluster.chain.blocks.ceilingKey(observer.firstSlotOfRun()), Long.MAX_VALUE);
    return node.context().receiver().progress().slots().stream()
        .filter(slot -> slot.state() == SlotProgress.State.FILLING)
        .filter(slot -> slot.slot() >= firstSlot && slot.slot() < observer.nextSlot())
        .findFirst()
        .map(slot -> "node " + number + " keeps the incomplete slot " + slot.slot());
  }

  /// Kills the node, which writes and delivers nothing more.
  @Override
  public void close() {
    if (instance != null) {
      observer.onCrash();
      disk.crash();
      subscribers.ifPresent(Subscribers::disconnect);
      broker.disconnect();
      instance.node().close();
      instance = null;
    }
  }
}
