package org.vexor.localnet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.vexor.tpu.history.HistoryListener.Step;

final class LocalnetTest {
  private static final LocalnetOptions OPTIONS = LocalnetOptions.DEFAULT.withNodes(4).withSlots(6);

  @Test
  void completesAllSlotsDespiteLossAndCountersReconcile() throws Exception {
    LocalnetSummary summary = Simulation.run(OPTIONS.withLoss(0.2), 0).summary();
    assertTrue(summary.isGood(), summary.toString());
    assertEquals(6, summary.completeSlots());
    assertEquals(480, summary.transactionsSent());
    assertEquals(List.of(480L, 480L, 480L, 480L), summary.transactionsFound());
    assertEquals(6 * (512 * 3 + 256), summary.shreds().sent());
    assertEquals(
        summary.shreds().sent(), summary.shreds().received() + summary.shreds().lostByInjection());
    assertTrue(summary.shreds().lostByInjection() > 1_500, summary.toString());
    assertTrue(summary.recovered() > 0, summary.toString());
  }

  @Test
  void theSameSeedGivesTheSameRunAndAnotherSeedAnotherOne() throws Exception {
    Simulation.Outcome first = Simulation.run(OPTIONS.withLoss(0.1), 0);
    assertEquals(first, Simulation.run(OPTIONS.withLoss(0.1), 0));
    assertNotEquals(first, Simulation.run(OPTIONS.withLoss(0.1).withSeed(2), 0));
  }

  @Test
  void aLaterRunOfTheSameSeedIsAnotherClusterWithTheSameValidators() {
    Cluster first = clusterStartedAt(1_800_000_000_000L);
    Cluster second = clusterStartedAt(1_800_000_060_000L);
    assertNotEquals(first.genesis(), second.genesis());
    assertNotEquals(first.shredVersion(), second.shredVersion());
    assertEquals(
        first.members().getFirst().voteAccount(), second.members().getFirst().voteAccount());
  }

  private static Cluster clusterStartedAt(long nowMs) {
    var localnet =
        new Localnet(
            OPTIONS, EngineFactory.best(), System::nanoTime, () -> nowMs, new Simulation.Reports());
    localnet.stop();
    LocalnetSummary _ = localnet.run();
    return localnet.cluster();
  }

  @Test
  void reportsUnrecoverableSlotsAndCountersReconcile() throws Exception {
    LocalnetSummary summary = Simulation.run(OPTIONS.withLoss(0.7), 0).summary();
    assertFalse(summary.isGood());
    assertEquals(6, summary.incomplete().size());
    assertFalse(summary.incomplete().getFirst().missingOn().isEmpty());
    assertFalse(summary.hasAllTransactions());
    assertTrue(summary.shreds().closes(), summary.toString());
  }

  @Test
  void lateLeaderReportsSkippedSlots() throws Exception {
    Simulation.Outcome outcome = Simulation.run(OPTIONS, 3 * OPTIONS.slotNs());
    assertTrue(outcome.summary().isGood(), outcome.toString());
    assertEquals(outcome.skipped().size(), outcome.summary().skipped());
    assertFalse(outcome.skipped().isEmpty());
    assertEquals(6, outcome.summary().slots() + outcome.summary().skipped());
  }

  @Test
  void runsOnRealUdpSockets() {
    var reports = new Simulation.Reports();
    var options = OPTIONS.withSlots(4).withLoss(0.1);
    var localnet =
        new Localnet(
            options, EngineFactory.best(), System::nanoTime, System::currentTimeMillis, reports);
    LocalnetSummary summary = localnet.run();
    assertTrue(summary.isGood(), summary.toString());
    assertEquals(1, reports.discoveredNs.size());
    assertEquals(summary.slots(), reports.slots.size());
  }

  @Test
  void transfersLandOverQuicAndCountersReconcile() {
    List<Localnet> running = new CopyOnWriteArrayList<>();
    var untilSomeLanded =
        new Simulation.Reports() {
          @Override
          public void slot(SlotReport report) {
            running.stream()
                .filter(now -> now.transactions().orElseThrow().counts().of(Step.SEEN) > 0)
                .forEach(Localnet::stop);
          }
        };
    var localnet =
        new Localnet(
            OPTIONS.withSlots(100).withQuic(),
            EngineFactory.best(),
            System::nanoTime,
            System::currentTimeMillis,
            untilSomeLanded);
    running.add(localnet);
    LocalnetSummary summary = localnet.run();
    assertTrue(summary.isGood(), summary.toString());
    TransactionTotals client = summary.client().orElseThrow();
    assertTrue(client.landed() > 0, summary.toString());
    assertEquals(
        client.sent(), client.landed() + client.expired() + client.ended() + client.open());
    assertTrue(summary.votes() > 0, summary.toString());
    assertEquals(summary.transactionsSent() - summary.votes(), client.landed());
  }

  @Test
  void endsWhenItIsStopped() {
    var reports = new Simulation.Reports();
    var localnet =
        new Localnet(
            OPTIONS, EngineFactory.best(), System::nanoTime, System::currentTimeMillis, reports);
    localnet.stop();
    assertEquals(0, localnet.run().slots());
    assertEquals(List.of(), reports.discoveredNs);
  }
}
