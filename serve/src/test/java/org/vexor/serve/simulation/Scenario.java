package org.vexor.serve.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// The chain, the nodes and the faults of one run of the [Simulation].
///
/// @param chainVariant selects the [ScriptedChain]
/// @param nodes the nodes, which all publish to one NATS stream; the first one has the subscribers
record Scenario(int chainVariant, List<Node> nodes, NatsLimits natsLimits) {
  static final long NO_LEDGER = 0;

  /// A ledger size that holds about 20 blocks.
  static final long PURGING_LEDGER = 5 << 20;

  /// A ledger size that holds the whole chain, in many segments.
  static final long SEGMENTED_LEDGER = 48 << 20;

  private static final int CHAIN_VARIANTS = 8;

  /// The limits of the NATS stream.
  enum NatsLimits {
    NONE(Duration.ofHours(1), Duration.ofHours(1)),
    SHORT_RETENTION(Duration.ofSeconds(6), Duration.ofSeconds(6)),
    SHORT_DUPLICATE_WINDOW(Duration.ofHours(1), Duration.ofSeconds(2));

    final Duration maxAge;
    final Duration duplicateWindow;

    NatsLimits(Duration maxAge, Duration duplicateWindow) {
      this.maxAge = maxAge;
      this.duplicateWindow = duplicateWindow;
    }
  }

  /// One node and its faults.
  record Node(long ledgerBytes, FaultSchedule faults) {}

  /// Picks a scenario. One in four has a second node.
  static Scenario generate(RandomGenerator random) {
    FaultSchedule faults = FaultSchedule.generate(random);
    List<Node> nodes = new ArrayList<>(List.of(new Node(ledgerBytes(random), faults)));
    if (random.nextInt(4) == 0) {
      nodes.add(new Node(ledgerBytes(random), faults.generateForSecondNode(random)));
    }
    int chainVariant = random.nextInt(CHAIN_VARIANTS);
    NatsLimits natsLimits =
        switch (random.nextInt(4)) {
          case 0 -> NatsLimits.SHORT_RETENTION;
          case 1 -> NatsLimits.SHORT_DUPLICATE_WINDOW;
          default -> NatsLimits.NONE;
        };
    return new Scenario(chainVariant, nodes, natsLimits);
  }

  /// Adds faults of the first node.
  Scenario with(List<FaultSchedule.Kind> kinds, RandomGenerator random) {
    List<Node> all = new ArrayList<>(nodes);
    all.set(0, new Node(nodes.getFirst().ledgerBytes(), faults().with(kinds, random)));
    return new Scenario(chainVariant, all, natsLimits);
  }

  private static long ledgerBytes(RandomGenerator random) {
    return switch (random.nextInt(6)) {
      case 0 -> NO_LEDGER;
      case 1 -> PURGING_LEDGER;
      default -> SEGMENTED_LEDGER;
    };
  }

  /// The faults of the first node, which include those of the cluster and of the NATS server.
  FaultSchedule faults() {
    return nodes.getFirst().faults();
  }

  long lastFaultSlot() {
    return nodes.stream().mapToLong(node -> node.faults().lastSlot()).max().orElseThrow();
  }
}
