package org.vexor.serve.stream.nats;

import static org.junit.jupiter.api.Assertions.assertEquals;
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
      node.chain(slot, slot).publish();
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
    "LEDGER, final:15 final:10 final:11 final:12 final:13 final:14 final:16",
    "NO_LEDGER, final:15 gap:10-12 final:13 final:14 final:16"
  })
  void aLostStreamIsRestoredAlthoughANewNodePublishedFirst(NatsRig.Mode mode, String expected)
      throws Exception {
    var node = rig.start("a", mode).chain(10, 12).publish();
    rig.broker.delete();
    rig.start("b", NO_LEDGER).chain(15, 15).publish();
    node.chain(13, 16).publish();
    assertEquals(expected, rig.statuses("final", "gap"));
  }

  @Test
  void withoutFinalityALostStreamIsRestoredAlthoughANewNodePublishedFirst() throws Exception {
    var node = rig.start("a", LEDGER_WITHOUT_FINALITY).receive(10, 11).publish();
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
