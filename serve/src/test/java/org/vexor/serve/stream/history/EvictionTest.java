package org.vexor.serve.stream.history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests a node without a ledger whose log holds 100 batches, and whose recent complete blocks hold
/// 50. See [FeedRig.Consumer] for the notation of traces.
final class EvictionTest {
  private static final byte[] BATCH = batch(1);

  @TempDir private Path directory;
  private FeedRig rig;

  /// Returns a batch of entries without transactions.
  private static byte[] batch(int entries) {
    byte[] bytes = new byte[Long.BYTES + 48 * entries];
    bytes[0] = (byte) entries;
    return bytes;
  }

  @BeforeEach
  void open() throws IOException {
    open(false);
  }

  private void open(boolean usesLedger) throws IOException {
    rig = new FeedRig(directory, usesLedger, 100L * BATCH.length, 1 << 20);
  }

  @AfterEach
  void close() {
    rig.close();
  }

  private FeedRig.Consumer stalled(boolean isDisconnectable) {
    var consumer = rig.startLive();
    consumer.room = 0;
    consumer.isDisconnectable = isDisconnectable;
    return consumer;
  }

  private void begin(long slot, long parent, int batches) {
    rig.history.live().started(slot, parent);
    for (int i = 0; i < batches; i++) {
      rig.history.live().batch(slot, i, i, BATCH, BATCH.length);
    }
  }

  /// Appends a block without running a turn.
  private void append(long slot, long parent, int batches) {
    begin(slot, parent, batches);
    rig.history.live().finished(slot, Optional.empty());
  }

  @Test
  void aBurstDisconnectsOnlyTheConsumersThatStayWithoutRoom() {
    var prompt = stalled(true);
    var stalled = stalled(true);
    for (long slot = 10; slot < 50; slot++) {
      prompt.room = slot % 5 == 0 ? 0 : Integer.MAX_VALUE;
      append(slot, slot - 1, 10);
    }
    rig.tick(1);
    assertEquals(400, prompt.batches);
    assertEquals("overrun", stalled.trace());
  }

  @Test
  void aConsumerCatchesUpCompletelyBeforeLargeBatchesFollow() {
    var consumer = stalled(true);
    rig.history.live().started(9, 8);
    consumer.room = Integer.MAX_VALUE;
    append(10, 8, 100);
    rig.history.live().started(11, 10);
    byte[] large = batch(40);
    for (int i = 0; i < 10; i++) {
      rig.history.live().batch(11, i, i, large, large.length);
    }
    append(12, 11, 1);
    rig.tick(1);
    assertEquals(111, consumer.batches);
  }

  @ParameterizedTest
  @CsvSource({"false, 50, 0", "false, 51, 16", "false, 101, 0", "true, 51, 0"})
  void anAppendDeliversAFewEventsOnlyIfEvictionIsNearAndWouldLoseThem(
      boolean usesLedger, int batches, int expectedEvents) throws IOException {
    rig.close();
    open(usesLedger);
    var consumer = stalled(false);
    begin(10, 9, batches);
    consumer.room = 1_000;
    rig.history.live().started(11, 10);
    assertEquals(expectedEvents, 1_000 - consumer.room);
  }

  @Test
  void aConsumerThatHasRoomAgainContinuesFromARecentBlock() {
    var consumer = stalled(true);
    append(10, 9, 120);
    consumer.room = Integer.MAX_VALUE;
    rig.tick(1);
    assertEquals("C10", consumer.trace());
    assertEquals(120, consumer.batches);
  }
}
