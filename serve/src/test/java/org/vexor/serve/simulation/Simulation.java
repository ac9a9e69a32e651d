package org.vexor.serve.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.LongPredicate;
import org.vexor.serve.simulation.FaultSchedule.Kind;
import org.vexor.serve.stream.nats.Broker;

/// One run of the simulation, determined by a seed and a [Scenario]. One or two nodes follow a
/// [SimulatedCluster] through a schedule of faults, while their consumers check what they receive.
/// The run ends when all have caught up after the last fault.
final class Simulation implements AutoCloseable {
  /// How many slots after the last fault every consumer must still receive.
  private static final int SLOTS_AFTER_FAULTS = 6;

  private static final String FILLER_SUBJECT = "vexor.filler";
  private static final int FILLER_MESSAGES_PER_SLOT = 24;

  private final Scenario scenario;
  private final SplittableRandom random;
  private final SimulatedCluster cluster;
  private final SimulatedBroker broker;
  private final NatsSubscriber natsSubscriber;
  private final List<SimulatedNode> nodes = new ArrayList<>();
  private final List<String> trace = new ArrayList<>();

  private Simulation(Scenario scenario, SplittableRandom random, Path directory)
      throws IOException {
    this.scenario = scenario;
    this.random = random;
    cluster =
        new SimulatedCluster(
            ScriptedChain.irregular(scenario.chainVariant()),
            scenario.faults(),
            random.split(),
            directory.resolve("cluster"));
    broker = new SimulatedBroker(cluster::nanoTime);
    broker.setLimits(scenario.natsLimits().maxAge, scenario.natsLimits().duplicateWindow);
    for (Scenario.Node setup : scenario.nodes()) {
      int number = nodes.size();
      nodes.add(
          new SimulatedNode(
              number,
              setup,
              cluster,
              broker.connection(),
              directory.resolve("ledger-" + number),
              random.split(),
              event -> addTrace("node " + number + ": " + event)));
    }
    natsSubscriber = newNatsSubscriber();
  }

  private NatsSubscriber newNatsSubscriber() {
    return new NatsSubscriber(
        broker,
        cluster.chain,
        nodes.stream()
            .<LongPredicate>map(
                node -> slot -> node.observer.mayNotPublish(slot, scenario.natsLimits().maxAge))
            .toList());
  }

  /// Runs the scenario that a seed generates, and returns a trace of everything that the nodes
  /// reported, with timestamps. The wall clock steps in two of three seeds, and the RPC provider
  /// has limits in every other one. The disk stalls in one of five.
  static List<String> run(long seed, Path directory) throws Exception {
    var random = new SplittableRandom(seed);
    Scenario scenario = Scenario.generate(random);
    if (seed % 3 != 1) {
      scenario = scenario.with(List.of(Kind.CLOCK_AHEAD, Kind.CLOCK_BEHIND), random);
    }
    if (seed % 2 == 1) {
      scenario =
          scenario.with(
              List.of(Kind.PROVIDER_RATE, Kind.PROVIDER_KEYS, Kind.PROVIDER_FAR_BEHIND), random);
    }
    if (seed % 5 == 0) {
      scenario = scenario.with(List.of(Kind.DISK_STALL), random);
    }
    return run(seed, scenario, directory);
  }

  /// Runs a given scenario. The seed determines packet loss and the behaviour of the clients.
  static List<String> run(long seed, Scenario scenario, Path directory) throws Exception {
    try (var simulation = new Simulation(scenario, new SplittableRandom(~seed), directory)) {
      try {
        simulation.runUntilCaughtUp();
        return List.copyOf(simulation.trace);
      } catch (AssertionError | RuntimeException e) {
        simulation.traceNatsStream();
        System.err.println("seed " + seed + "\n" + String.join("\n", simulation.trace));
        throw new AssertionError(
            "seed %d, slot %d: %s; %s"
                .formatted(
                    seed,
                    simulation.cluster.slot(),
                    String.valueOf(e.getMessage()).lines().findFirst().orElse(""),
                    scenario),
            e);
      }
    }
  }

  private void runUntilCaughtUp() throws IOException, InterruptedException {
    long targetSlot = scenario.lastFaultSlot() + SLOTS_AFTER_FAULTS;
    while (cluster.slot() < targetSlot || backlog(targetSlot).isPresent()) {
      if (cluster.slot() >= ScriptedChain.LAST_SLOT) {
        fail(backlog(targetSlot).orElseThrow());
      }
      runSlot();
    }
    assertEquals(ScriptedChain.FIRST_SLOT, nodes.getFirst().observer.firstSlotEver());
    if (scenario.natsLimits() != Scenario.NatsLimits.SHORT_RETENTION) {
      NatsSubscriber lateSubscriber = newNatsSubscriber();
      lateSubscriber.poll();
      assertEquals(Optional.empty(), lateSubscriber.backlog(targetSlot));
    }
    if (scenario.natsLimits() == Scenario.NatsLimits.NONE) {
      ReleasedNatsConsumer.check(broker.messagesFrom(1).values(), cluster.chain);
    }
    addTrace("requests " + cluster.repairRequestCount());
  }

  private void runSlot() throws IOException, InterruptedException {
    if (scenario.faults().isActive(Kind.NATS_ROLLBACK, cluster.slot())) {
      broker.rollBack(random.nextInt(100));
      natsSubscriber.reconnect();
      addTrace("NATS rolls back to " + broker.lastSequence());
    }
    if (scenario.natsLimits() == Scenario.NatsLimits.SHORT_RETENTION) {
      // A node requires that the stream retains 256 messages. The scripted blocks are too small to
      // produce that many within the retention time.
      for (int i = 0; i < FILLER_MESSAGES_PER_SLOT; i++) {
        String id = "filler-" + cluster.slot() + "-" + i;
        var _ = broker.store(new Broker.Message(FILLER_SUBJECT, id, Map.of(), new byte[0]));
      }
    }
    do {
      // A node that waits for its RPC node at start runs the cluster, but not the other node.
      boolean mayStart =
          nodes.size() == 1
              || !(cluster.isRpcDown()
                  || scenario.faults().isActive(Kind.PROVIDER_RATE, cluster.slot()));
      for (SimulatedNode node : nodes) {
        node.step(mayStart, natsSubscriber.lastBlockSlot());
      }
      natsSubscriber.poll();
      cluster.step();
    } while (cluster.stepsInSlot() > 0);
  }

  private Optional<String> backlog(long slot) {
    return nodes.stream()
        .flatMap(node -> node.backlog(slot).stream())
        .findFirst()
        .or(() -> natsSubscriber.backlog(slot));
  }

  private void traceNatsStream() {
    for (var entry : broker.messagesFrom(1).entrySet()) {
      if (!entry.getValue().subject().equals(FILLER_SUBJECT)) {
        trace.add("NATS " + entry.getKey() + " " + entry.getValue().id());
      }
    }
  }

  private void addTrace(String event) {
    trace.add(
        "%d ms, slot %d, %s".formatted(cluster.nanoTime() / 1_000_000, cluster.slot(), event));
  }

  @Override
  public void close() throws IOException {
    nodes.forEach(SimulatedNode::close);
    cluster.close();
  }
}
