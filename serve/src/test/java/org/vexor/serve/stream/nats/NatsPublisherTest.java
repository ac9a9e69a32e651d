package org.vexor.serve.stream.nats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.serve.stream.nats.NatsRig.Mode.LEDGER;
import static org.vexor.serve.stream.nats.NatsRig.Mode.LEDGER_WITHOUT_FINALITY;
import static org.vexor.serve.stream.nats.NatsRig.Mode.NO_LEDGER;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.serve.stream.TestBlock;

/// Tests what one or several publishers leave in a stream, and what the reference consumer reads.
final class NatsPublisherTest {
  private NatsRig rig;

  @BeforeEach
  void createRig(@TempDir Path directory) {
    rig = new NatsRig(directory);
  }

  @AfterEach
  void closeRig() {
    rig.close();
  }

  private static String blockId(long slot) {
    return TestBlock.of(slot, slot - 1).chainEntry().block().id().toString();
  }

  /// Adds a `final` status as release 0.2.0 writes it.
  private void storeReleasedFinal(long slot) {
    String json =
        "{\"slot\":%d,\"status\":\"final\",\"block_id\":\"%s\"}".formatted(slot, blockId(slot));
    var _ =
        rig.broker.store(
            new Broker.Message(
                "vexor.slots",
                json,
                Map.of("Vexor-Finalized", Long.toString(slot)),
                json.getBytes(StandardCharsets.US_ASCII)));
  }

  @Test
  void messageIdsAreThoseOfEarlierReleases() throws Exception {
    rig.start("a", NO_LEDGER).chain(10, 10).publish();
    List<String> ids =
        rig.broker.messagesFrom(1).values().stream().map(Broker.Message::id).toList();
    assertTrue(ids.getFirst().matches("10:32:[0-9a-f]{8}"), ids.getFirst());
    String status = "{\"slot\":10,\"status\":\"%s\",\"block_id\":\"" + blockId(10) + "\"}";
    assertEquals(
        List.of(status.formatted("complete"), status.formatted("final")), ids.subList(3, 5));
  }

  @Test
  void aFinalOfAnEarlierReleaseIsNotRepeatedAndIsAGapForTheConsumer() throws Exception {
    var node = rig.start("a", LEDGER).chain(10, 10).publish();
    storeReleasedFinal(11);
    node.chain(11, 12).publish();
    assertEquals("final:10 final:11 final:12", rig.statuses("final", "gap"));
    assertEquals("10 11-11 12", rig.consume(-1));
  }

  @Test
  void aLedgerFillsAHoleBehindThePositionOfAnEarlierRelease() throws Exception {
    rig.start("a", LEDGER).chain(10, 10).publish().chain(11, 12).stop();
    storeReleasedFinal(13);
    rig.start("a", LEDGER).publish();
    assertEquals("10 11-13 11 12", rig.consume(10));
  }

  @ParameterizedTest
  @EnumSource(names = {"LEDGER", "NO_LEDGER"})
  void aNodeThatJoinsLaterReportsWhatLiesBeforeItsFirstBlock(NatsRig.Mode mode) throws Exception {
    rig.start("a", NO_LEDGER).chain(10, 10).receive(11, 11).publish().stop();
    rig.start("b", mode).publish().chain(20, 20).publish();
    assertEquals("final:10 gap:12-19 gap:11-11 final:20", rig.statuses("final", "gap"));
    assertEquals("10 11-19 20", rig.consume(10));
  }

  @Test
  void aLedgerFillsTheGapOfAnotherNode() throws Exception {
    rig.start("a", LEDGER).chain(10, 10).publish().chain(11, 13).stop();
    rig.start("b", NO_LEDGER).chain(15, 15).publish();
    rig.start("a", LEDGER).publish();
    assertEquals("10 11-14 15 11 12 13", rig.consume(10));
    assertEquals("14-14 15", rig.consume(14));
  }

  @Test
  void anAbortedBlockIsAbandoned() throws Exception {
    var node = rig.start("a", NO_LEDGER);
    node.streams.begin(TestBlock.of(10, 9));
    node.streams.run(() -> node.streams.history.live().aborted(10));
    node.publish();
    assertEquals("abandoned:10", rig.statuses("abandoned", "complete", "gap"));
  }

  @Test
  void withoutFinalityARestartWithinABlockIsAGap() throws Exception {
    var node = rig.start("a", NO_LEDGER).receive(10, 10);
    node.streams.begin(TestBlock.of(11, 10));
    node.receive(12, 12).publish().stop();
    var restarted = rig.start("a", NO_LEDGER).receive(15, 15).publish();
    assertEquals("gap:11-11 gap:13-14", rig.statuses("gap"));
    assertEquals(ComponentStatus.State.DEGRADED, restarted.status().state());
  }

  @Test
  void withoutFinalityTheLedgerContinuesAfterTheLastStatusEvenIfThatHasExpired() throws Exception {
    rig.start("a", LEDGER_WITHOUT_FINALITY).receive(10, 10).publish().receive(11, 12).stop();
    rig.broker.purge();
    rig.start("a", LEDGER_WITHOUT_FINALITY).publish().receive(15, 15).publish();
    assertEquals("complete:11 complete:12 gap:13-14 complete:15", rig.statuses("complete", "gap"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aChainThatCannotContinueDoesNotHideTheSlotsOfARestart(boolean isKnownAtStart)
      throws Exception {
    rig.start("a", LEDGER).chain(10, 10).publish().receive(11, 12).stop();
    var node = rig.start("a", LEDGER);
    node.streams.verifiesFinality = !isKnownAtStart;
    node.publish().receive(15, 15).publish();
    node.streams.verifiesFinality = false;
    node.publish();
    assertEquals("gap:13-14", rig.statuses("gap"));
    assertTrue(rig.statuses("complete").contains("complete:11 complete:12"));
  }

  @Test
  void withoutFinalityAReadErrorDelaysTheReplay() throws Exception {
    rig.start("a", LEDGER_WITHOUT_FINALITY).receive(10, 10).publish().receive(11, 12).stop();
    var node = rig.start("a", LEDGER_WITHOUT_FINALITY);
    node.streams.isDiskFailing = true;
    assertEquals(ComponentStatus.State.DEGRADED, node.publish().status().state());
    node.streams.isDiskFailing = false;
    node.receive(13, 13).publish();
    assertEquals(
        "complete:10 complete:11 complete:12 complete:13", rig.statuses("complete", "gap"));
    assertEquals(ComponentStatus.State.READY, node.status().state());
  }

  @Test
  void lostMessagesAreAGapWithoutALedgerAndAnotherNodeFillsIt() throws Exception {
    var withLedger = rig.start("a", LEDGER).chain(10, 13).publish();
    var without = rig.start("b", NO_LEDGER).chain(10, 13).publish();
    rig.broker.rollBack(100);
    without.publish().chain(14, 14).publish();
    assertEquals("final:10 gap:11-13 final:14", rig.statuses("final", "gap"));
    withLedger.publish();
    assertEquals("10 11-13 14 11 12 13", rig.consume(10));
    assertEquals(1, withLedger.metric("server_rollbacks"));
  }

  @Test
  void aSlowerNodePublishesNothingForSlotsThatAreFinal() throws Exception {
    rig.broker.setLimits(Duration.ofHours(1), Duration.ZERO);
    rig.start("a", NO_LEDGER).chain(10, 12).publish();
    long lastSequence = rig.broker.lastSequence();
    var slower = rig.start("b", NO_LEDGER);
    slower.streams.begin(TestBlock.of(10, 9, List.of(), TestBlock.transfers(1)));
    slower.streams.run(
        () ->
            slower
                .streams
                .history
                .live()
                .replaced(10, TestBlock.of(10, 9).chainEntry().block().id()));
    slower.chain(10, 12).publish();
    assertEquals(lastSequence, rig.broker.lastSequence());
  }

  /// Stores a batch with the ID of the first batch of slot 10, and other contents.
  private void storeCollision(Map<String, String> headers, Path directory) throws Exception {
    try (var other = new NatsRig(directory)) {
      other.start("other", NO_LEDGER).chain(10, 10).publish();
      String id = other.broker.get(1).orElseThrow().id();
      var _ = rig.broker.store(new Broker.Message("vexor.entries", id, headers, new byte[8]));
    }
  }

  @Test
  void aBatchWithAForgedChecksumIsReplaced(@TempDir Path directory) throws Exception {
    storeCollision(Map.of("Vexor-Sha256", "00"), directory);
    rig.start("a", NO_LEDGER).chain(10, 10).publish();
    assertEquals("replaced:10 complete:10 final:10", rig.statuses("replaced", "complete", "final"));
    assertEquals("10", rig.consume(10));
  }

  @Test
  void theConsumerDetectsAForgedChecksumThatThePublisherCannot(@TempDir Path directory)
      throws Exception {
    storeCollision(Map.of(), directory);
    rig.start("a", NO_LEDGER).chain(10, 11).publish();
    assertEquals("10-10 11", rig.consume(10));
  }

  @Test
  void batchesThatTheStreamRemovedBeforeFinalityArePublishedAgain() throws Exception {
    var node = rig.start("a", LEDGER).receive(10, 90).publish();
    rig.broker.purge();
    node.streams.finalizeBlock(TestBlock.of(10, 9));
    node.publish();
    assertEquals("10", rig.consume(10));
  }

  @Test
  void aBacklogTakesOneRoundTripPerSlot() throws Exception {
    var node = rig.start("a", NO_LEDGER).receive(10, 10).publish();
    for (long slot = 11; slot <= 60; slot++) {
      node.receive(slot, slot).streams.finalizeBlock(TestBlock.of(slot - 1, slot - 2));
    }
    long before = node.connection.roundTrips();
    node.publish();
    assertEquals("58 59", rig.consume(58));
    assertTrue(node.connection.roundTrips() - before <= 52);
  }

  @Test
  void aNodeFarBehindAnotherCatchesUpWithoutPublishing() throws Exception {
    var behind = rig.start("a", LEDGER).chain(10, 100).publish();
    behind.connection.setDown(true);
    behind.chain(101, 400).publish();
    assertTrue(behind.metric("lag_slots") >= 299);
    rig.start("b", NO_LEDGER).chain(101, 400).publish();
    long before = behind.connection.roundTrips();
    behind.connection.setDown(false);
    behind.publish();
    assertEquals(0, behind.metric("lag_slots"));
    assertEquals(0, behind.metric("known"));
    assertTrue(behind.connection.roundTrips() - before < 10);
  }

  @Test
  void aLastingLagMakesTheNodeNotReady() throws Exception {
    var node = rig.start("a", NO_LEDGER).receive(10, 10).publish().receive(11, 50);
    for (int tick = 0; tick < 150; tick++) {
      assertEquals(ComponentStatus.State.READY, node.status().state());
      node.streams.run(node.feed::tick);
    }
    assertTrue(node.status().reason().contains("39 slots behind"), node.status().reason());
    assertTrue(
        node.feed
            .problem()
            .map(Problem::reason)
            .orElseThrow()
            .startsWith("no block published to NATS for"));
    node.publish().streams.run(node.feed::tick);
    assertEquals(ComponentStatus.State.READY, node.publish().status().state());
    assertEquals(Optional.empty(), node.feed.problem().map(Problem::reason));
  }

  @Test
  void theStatusIsDegradedUntilReadsArePermitted() throws Exception {
    var node = rig.start("a", NO_LEDGER);
    node.connection.setDeniesConsumers(true);
    node.chain(10, 11).publish();
    assertEquals("10 11", rig.consume(10));
    assertTrue(node.status().action().contains("permissions"), node.status().toString());
    node.connection.setDeniesConsumers(false);
    for (int i = 0; i < 10; i++) {
      node.publish();
    }
    assertEquals(ComponentStatus.State.READY, node.status().state());
  }

  @Test
  void thePositionOfAnotherClusterDoesNotStopPublishing() throws Exception {
    storeReleasedFinal(5_000);
    rig.start("a", LEDGER).chain(10, 10).publish().stop();
    rig.start("b", NO_LEDGER).chain(13, 13).publish();
    assertEquals("final:5000 final:10 gap:11-12 final:13", rig.statuses("final", "gap"));
  }

  @ParameterizedTest
  @EnumSource(names = {"LEDGER", "NO_LEDGER"})
  void theWarningAboutALostSlotSuggestsALedgerOnlyIfThereIsNone(
      NatsRig.Mode mode, @TempDir Path directory) throws Exception {
    storeCollision(Map.of("Vexor-Sha256", "00"), directory);
    List<String> warnings = new ArrayList<>();
    Logger logger = Logger.getLogger(BlockPublisher.class.getName());
    logger.setFilter(logRecord -> !warnings.add(logRecord.getMessage()));
    try {
      rig.start("a", mode).receive(10, 10).publish();
    } finally {
      logger.setFilter(null);
    }
    String hint = mode == NO_LEDGER ? "; use --ledger to republish them" : "";
    assertEquals(List.of("NATS: cannot publish slot 10: batches are missing" + hint), warnings);
  }
}
