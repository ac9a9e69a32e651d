package org.vexor.serve.stream.nats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.serve.stream.nats.NatsRig.Mode.LEDGER;
import static org.vexor.serve.stream.nats.NatsRig.Mode.LEDGER_WITHOUT_FINALITY;
import static org.vexor.serve.stream.nats.NatsRig.Mode.NO_LEDGER;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.examples.nats.Checkpoint;

/// Tests publishers and the reference consumer after messages have expired or were lost.
final class NatsRecoveryTest {
  /// Four blocks, of three batches and two statuses each.
  private static final int MAX_MESSAGES = 20;

  private NatsRig rig;

  @BeforeEach
  void createRig(@TempDir Path directory) {
    rig = new NatsRig(directory);
  }

  @AfterEach
  void closeRig() {
    rig.close();
  }

  @ParameterizedTest
  @CsvSource({"LEDGER, PT1H", "LEDGER, PT0S", "NO_LEDGER, PT1H", "NO_LEDGER, PT0S"})
  void aReturningNodeDoesNotPublishExpiredBlocksAgain(NatsRig.Mode mode, Duration duplicateWindow)
      throws Exception {
    rig.broker.setLimits(Duration.ofHours(1), duplicateWindow);
    rig.broker.setMaxMessages(MAX_MESSAGES);
    var returning = rig.start("a", mode).chain(10, 10).publish();
    returning.connection.setDown(true);
    returning.chain(11, 30).publish();
    publishOneByOne(rig.start("b", NO_LEDGER), 11, 30);
    long lastSequence = rig.broker.lastSequence();
    returning.connection.setDown(false);
    returning.publish();
    assertEquals(lastSequence, rig.broker.lastSequence());
    returning.chain(31, 31).publish();
    assertEquals("28 29 30 31", rig.consume(28));
    assertEquals(0, returning.metric("lost_slots"));
  }

  private static void publishOneByOne(NatsRig.Node node, long firstSlot, long lastSlot)
      throws Exception {
    for (long slot = firstSlot; slot <= lastSlot; slot++) {
      (node.streams.verifiesFinality ? node.chain(slot, slot) : node.receive(slot, slot)).publish();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRestartedNodeDoesNotPublishExpiredBlocksAgain(boolean deniesConsumers) throws Exception {
    rig.broker.setMaxMessages(MAX_MESSAGES);
    rig.start("a", LEDGER).chain(10, 10).publish().chain(11, 15).stop();
    publishOneByOne(rig.start("b", NO_LEDGER), 11, 25);
    long lastSequence = rig.broker.lastSequence();
    var restarted = rig.start("a", LEDGER);
    restarted.connection.setDeniesConsumers(deniesConsumers);
    restarted.publish();
    assertEquals(lastSequence, rig.broker.lastSequence());
  }

  @Test
  void aStalledNodeDoesNotPublishBlocksThatExpiredBeforeItReadThem() throws Exception {
    rig.broker.setLimits(Duration.ofHours(1), Duration.ZERO);
    rig.broker.setMaxMessages(MAX_MESSAGES);
    var stalled = rig.start("a", LEDGER).chain(10, 10).publish().chain(11, 25);
    publishOneByOne(rig.start("b", NO_LEDGER), 11, 25);
    long lastSequence = rig.broker.lastSequence();
    stalled.publish();
    assertEquals(lastSequence, rig.broker.lastSequence());
  }

  @Test
  void onlyARetainedGapIsFilledBelowTheOldestStatus() throws Exception {
    rig.start("a", LEDGER).chain(10, 10).publish().chain(11, 18).stop();
    var other = rig.start("b", NO_LEDGER).chain(11, 15).publish();
    long gapSequence = rig.broker.lastSequence() + 1;
    other.stop();
    rig.start("b", NO_LEDGER).chain(18, 18).publish();
    rig.broker.setMaxMessages((int) (rig.broker.lastSequence() - gapSequence + 1));
    assertEquals("gap:16-17 final:18", rig.statuses("final", "gap"));
    rig.broker.setMaxMessages(Integer.MAX_VALUE);
    rig.start("a", LEDGER).publish();
    assertEquals("gap:16-17 final:18 final:16 final:17", rig.statuses("final", "gap", "replaced"));
  }

  @ParameterizedTest
  @CsvSource({"LEDGER_WITHOUT_FINALITY, complete:11", "NO_LEDGER, gap:11-11"})
  void aLostBlockIsRecoveredAlthoughAHigherSlotRemains(NatsRig.Mode mode, String expected)
      throws Exception {
    rig.start("b", NO_LEDGER).chain(9, 9).publish().stop();
    var node = rig.start("a", mode);
    node.streams.verifiesFinality = false;
    node.receive(10, 10).publish().receive(12, 12).publish();
    long keptSequence = rig.broker.lastSequence();
    node.receive(11, 11).publish();
    rig.broker.rollBack((int) (rig.broker.lastSequence() - keptSequence));
    node.publish().receive(13, 13).publish();
    assertEquals(
        "complete:9 complete:10 complete:12 " + expected + " complete:13",
        rig.statuses("complete", "gap"));
  }

  @Test
  void aLostStreamGetsTheBlocksThatTheNodeReplayedAtItsStart() throws Exception {
    var mode = NatsRig.Mode.LEDGER_WITHOUT_FINALITY;
    rig.start("a", mode).receive(10, 11).publish().receive(12, 13).stop();
    var node = rig.start("a", mode).receive(14, 14).publish();
    rig.broker.delete();
    node.receive(15, 15).publish();
    assertEquals(
        "complete:15 complete:12 complete:13 complete:14", rig.statuses("complete", "gap"));
  }

  @Test
  void aDeletedMessageDoesNotMakeEarlierSlotsExpire() throws Exception {
    rig.start("a", LEDGER).chain(10, 10).publish().chain(11, 12).stop();
    rig.start("b", NO_LEDGER).chain(13, 14).publish();
    rig.deleteStatus("gap");
    rig.start("a", LEDGER).publish();
    assertEquals("10 11-12 13 14 11 12", rig.consume(10));
  }

  @Test
  void blocksThatNoNodePublishedAreReplayedAfterTheWholeStreamHasExpired() throws Exception {
    rig.start("a", LEDGER).chain(10, 10).publish().chain(11, 12).stop();
    rig.broker.purge();
    rig.start("b", NO_LEDGER).chain(13, 13).publish();
    rig.start("a", LEDGER).publish();
    assertEquals("11-12 13 11 12", rig.consume(11));
  }

  @ParameterizedTest
  @CsvSource({
    "LEDGER, false, final:15 final:10 final:11 final:12 final:13 final:14 final:16",
    "LEDGER, true, final:15 final:10 final:11 final:12 final:13 final:14 final:16",
    "NO_LEDGER, false, final:15 gap:10-12 final:13 final:14 final:16",
    "NO_LEDGER, true, final:15 gap:10-12 final:13 final:14 final:16"
  })
  void aLostStreamIsRestoredAlthoughANewNodePublishedFirst(
      NatsRig.Mode mode, boolean deniesConsumers, String expected) throws Exception {
    var node = rig.start("a", mode).chain(10, 12).publish();
    node.connection.setDeniesConsumers(deniesConsumers);
    rig.broker.delete();
    rig.start("b", NO_LEDGER).chain(15, 15).publish();
    node.chain(13, 16).publish();
    assertEquals(expected, rig.statuses("final", "gap"));
  }

  @ParameterizedTest
  @CsvSource({"LEDGER, 16", "LEDGER, 30", "NO_LEDGER, 16", "NO_LEDGER, 30"})
  void aLostStreamIsAGapIfMessagesOfTheNewOneHaveExpired(NatsRig.Mode mode, long lastSlot)
      throws Exception {
    var node = rig.start("a", mode).chain(10, 12).publish();
    rig.broker.delete();
    var other = rig.start("b", NO_LEDGER).chain(15, lastSlot - 1).publish();
    rig.broker.purge();
    other.chain(lastSlot, lastSlot).publish();
    node.chain(13, lastSlot).publish();
    assertEquals(
        "final:%d gap:10-%d".formatted(lastSlot, lastSlot - 1), rig.statuses("final", "gap"));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void aFailedRequestDoesNotHideTheLossOfTheStream(int successfulRequests) throws Exception {
    rig.broker.setMaxMessages(1_000);
    var node = rig.start("a", LEDGER).chain(10, 12).publish();
    rig.broker.delete();
    rig.start("b", NO_LEDGER).chain(15, 15).publish();
    node.connection.failAfter(successfulRequests);
    node.chain(13, 16).publish();
    assertEquals("final:15 gap:10-14 final:16", rig.statuses("final", "gap"));
    assertEquals(1, node.metric("server_rollbacks"));
  }

  @ParameterizedTest
  @CsvSource({
    "LEDGER, final:21 gap:10-20 final:22",
    "NO_LEDGER, final:21 gap:10-20 final:22",
    "LEDGER_WITHOUT_FINALITY, final:21 gap:10-20"
  })
  void aLostStreamWithASizeLimitIsAGapThatNoNodeFills(NatsRig.Mode mode, String expected)
      throws Exception {
    rig.broker.setMaxMessages(MAX_MESSAGES);
    rig.start("stopped", LEDGER).chain(10, 10).publish().chain(11, 20).stop();
    var node = rig.start("a", mode);
    publishOneByOne(node, 10, 20);
    rig.broker.delete();
    rig.start("b", NO_LEDGER).chain(21, 21).publish();
    publishOneByOne(node, 21, 22);
    rig.start("stopped", LEDGER).publish();
    assertEquals(expected, rig.statuses("final", "gap"));
    assertEquals(11, node.metric("lost_slots"));
    assertTrue(rig.consume(21).startsWith("21"));
  }

  @ParameterizedTest
  @EnumSource
  void anEmptyStreamWithASizeLimitContinuesAfterAGap(NatsRig.Mode mode) throws Exception {
    rig.broker.setMaxMessages(MAX_MESSAGES);
    var node = rig.start("a", mode);
    publishOneByOne(node, 10, 20);
    rig.broker.delete();
    publishOneByOne(node, 21, 21);
    assertEquals("gap:10-20 complete:21", rig.statuses("complete", "gap"));
  }

  @ParameterizedTest
  @ValueSource(ints = {MAX_MESSAGES, 1_000})
  void theLostEndOfAStreamWithASizeLimitIsPublishedAgain(int maxMessages) throws Exception {
    rig.broker.setMaxMessages(maxMessages);
    var node = rig.start("a", LEDGER);
    publishOneByOne(node, 10, 20);
    rig.broker.rollBack(10);
    node.publish();
    assertEquals("18 19 20", rig.consume(18));
    assertEquals(0, node.metric("gaps"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void withoutFinalityALostStreamIsRestoredAlthoughANewNodePublishedFirst(boolean deniesConsumers)
      throws Exception {
    var node = rig.start("a", LEDGER_WITHOUT_FINALITY).receive(10, 11).publish();
    node.connection.setDeniesConsumers(deniesConsumers);
    rig.broker.delete();
    rig.start("b", NO_LEDGER).receive(12, 12).publish();
    node.receive(12, 12).publish();
    assertEquals("complete:12 complete:10 complete:11", rig.statuses("complete", "gap"));
  }

  @Test
  void aRestartedConsumerReceivesEachLateBlockOnce() throws Exception {
    rig.start("a", LEDGER).chain(10, 10).publish().chain(11, 12).stop();
    rig.start("b", NO_LEDGER).chain(15, 15).publish();
    assertEquals("10 11-14 15", rig.consume(10));
    rig.start("a", LEDGER).publish();
    assertEquals("11 12", rig.resume());
    assertEquals(new Checkpoint(16, List.of(new Checkpoint.Gap(13, 14))), rig.storedCheckpoint);
    assertEquals("", rig.resume());
  }
}
