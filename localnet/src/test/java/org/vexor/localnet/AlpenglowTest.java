package org.vexor.localnet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.vexor.turbine.tvu.TvuReceiver;

final class AlpenglowTest {
  private static LocalnetOptions alpenglow(int nodes, int slots, Fault... faults) {
    return LocalnetOptions.DEFAULT
        .withNodes(nodes)
        .withSlots(slots)
        .withSlotNs(250_000_000)
        .withTransactionsPerSecond(4)
        .withRules(
            LocalnetRules.DEFAULT
                .withConsensus(Consensus.ALPENGLOW)
                .withAccounts()
                .withFaults(List.of(faults)));
  }

  @Test
  void turbineTreeDeliversAllBlocksDespiteLoss() throws Exception {
    LocalnetOptions options = alpenglow(5, 12).withLoss(0.3);
    Simulation.Outcome outcome = Simulation.run(options.withRules(options.rules().withTree()), 0);
    LocalnetSummary summary = outcome.summary();
    assertTrue(summary.isGood(), outcome.toString());
    assertEquals(12, summary.completeSlots());
  }

  @Test
  void theNextLeaderIsSentEveryShredDirectlyAndOthersOnlyThroughTheTree() throws Exception {
    LocalnetOptions options = alpenglow(5, 3);
    try (var simulation = new Simulation(options.withRules(options.rules().withTree()))) {
      simulation.produce(0);
      long shreds = simulation.finish().reports().stream().mapToLong(SlotReport::shreds).sum();
      Cluster cluster = simulation.localnet.cluster();
      for (int node = 0; node < 5; node++) {
        long received =
            simulation.localnet.validators().get(node).receiver().port().counters().received();
        if (node == cluster.leaderOf(4)) {
          assertTrue(received > shreds && received < 2 * shreds, received + " of " + shreds);
        } else {
          assertEquals(node == cluster.leaderOf(1) ? 0 : shreds, received);
        }
      }
    }
  }

  @Test
  void aPartitionedNodeStaysInTheTreeAndRepairsWhatItMissed() throws Exception {
    LocalnetOptions options =
        alpenglow(5, 24, new Fault.CutOff(Set.of(2), 1_000_000_000L, 3_000_000_000L));
    try (var simulation = new Simulation(options.withRules(options.rules().withTree()))) {
      simulation.produce(0);
      LocalnetSummary summary = simulation.finish().summary();
      TvuReceiver partitioned = simulation.localnet.validators().get(2).receiver();
      assertTrue(summary.isGood(), summary.toString());
      assertTrue(summary.shreds().lostByInjection() > 1_000, summary.toString());
      assertTrue(partitioned.counters().repairedShreds() > 0);
      assertEquals(summary.slots(), partitioned.finishedBlocks());
    }
  }

  /// The loss rate exceeds what erasure coding can recover.
  @Test
  void repairRecoversFromHeavyLoss() throws Exception {
    LocalnetOptions options = alpenglow(6, 8).withLoss(0.7);
    LocalnetSummary without =
        Simulation.run(options.withRules(options.rules().withTree()), 0).summary();
    assertFalse(without.isGood());
    Simulation.Outcome outcome = Simulation.run(options.withRules(options.rules().withRepair()), 0);
    assertTrue(outcome.summary().isGood(), outcome.toString());
  }

  @Test
  void repairCoversTheSubtreeOfANodeThatIsDown() throws Exception {
    LocalnetOptions options = alpenglow(5, 32, new Fault.LeaderKilled(1_500_000_000L));
    Simulation.Outcome outcome =
        Simulation.run(options.withLoss(0.2).withRules(options.rules().withTree()), 0);
    assertTrue(outcome.summary().isGood(), outcome.toString());
    assertEquals(4, outcome.reports().getLast().nodes());
  }

  @Test
  void votesMakeEverySlotFinalDespiteLoss() throws Exception {
    Simulation.Outcome outcome = Simulation.run(alpenglow(4, 12).withLoss(0.2), 0);
    LocalnetSummary summary = outcome.summary();
    assertTrue(summary.isGood(), outcome.toString());
    assertEquals(12, summary.completeSlots());
    assertEquals(12, summary.finality().orElseThrow().slots());
    assertEquals(List.of(), outcome.reasons());
    assertTrue(summary.transactionsSent() > 0, summary.toString());
    assertTrue(
        outcome.reports().stream()
            .allMatch(report -> report.finality().orElseThrow().finalOn() == 4),
        outcome.toString());
  }

  @Test
  void skipsSlotsOfKilledLeader() throws Exception {
    Simulation.Outcome outcome =
        Simulation.run(alpenglow(5, 32, new Fault.LeaderKilled(1_500_000_000L)), 0);
    assertTrue(outcome.summary().isGood(), outcome.toString());
    assertFalse(outcome.skipped().isEmpty());
    assertTrue(
        outcome.reasons().stream()
            .allMatch(reason -> reason.isEmpty() || reason.endsWith("leader is down")),
        outcome.reasons().toString());
    assertEquals(4, outcome.reports().getLast().nodes());
  }

  @Test
  void reportsStandstillDuringPartitionAndRecovers() throws Exception {
    Fault halves = new Fault.CutOff(Set.of(1), 1_000_000_000L, 4_000_000_000L);
    Simulation.Outcome outcome = Simulation.run(alpenglow(4, 64, halves), 0);
    List<String> standstillReports =
        outcome.reasons().stream().filter(reason -> !reason.startsWith("its")).limit(2).toList();
    assertEquals(
        List.of("the largest partition has 54 % of the stake, finality needs 60 %", ""),
        standstillReports);
    SlotReport last = outcome.reports().getLast();
    assertEquals(4, last.finality().orElseThrow().finalOn(), outcome.toString());
  }

  @Test
  void abandonsForkAndContinues() throws Exception {
    Simulation.Outcome outcome =
        Simulation.run(alpenglow(4, 48, new Fault.Forked(0, 1_000_000_000L)).withSeed(3), 0);
    assertTrue(outcome.summary().isGood(), outcome.toString());
    assertEquals(List.of(16L, 17L, 18L, 19L), outcome.skipped(), outcome.toString());
    assertEquals(4, outcome.reports().getLast().finality().orElseThrow().finalOn());
  }
}
