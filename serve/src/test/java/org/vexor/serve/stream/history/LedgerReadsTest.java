package org.vexor.serve.stream.history;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.serve.stream.TestBlock;
import org.vexor.turbine.store.ChainEntry;

/// Tests how consumers and refills read the ledger: errors, damage, sharing and the memory limit.
/// See [FeedRig.Consumer] for the notation of traces.
final class LedgerReadsTest {
  private static final String READ_ERROR =
      "cannot read the ledger: java.io.IOException: Input/output error";
  private static final TestBlock WINNER = TestBlock.of(11, 10);
  private static final TestBlock LOSER = TestBlock.of(11, 10, List.of(), TestBlock.transfers(1, 2));

  @TempDir private Path directory;

  private FeedRig open() throws IOException {
    return new FeedRig(directory, true, 0, 1 << 20);
  }

  /// Finalizes slots 10 to 12, while the ledger holds only the losing block of slot 11.
  private static void storeDamagedChain(FeedRig rig) throws IOException {
    rig.store.content().suspects().fetching(Set.of());
    rig.storeChain(10, 10);
    rig.store(LOSER.shreds());
    rig.record(WINNER.chainEntry());
    rig.storeChain(12, 12);
  }

  private static FeedRig.Consumer startStalledLive(FeedRig rig) {
    var consumer = new FeedRig.Consumer();
    consumer.room = 0;
    rig.run(() -> rig.feed.start(consumer));
    return consumer;
  }

  @Test
  void aReadErrorFailsAReplayWithoutAGap() throws IOException {
    try (var rig = open()) {
      rig.storeChain(10, 11);
      rig.isDiskFailing = true;
      assertEquals(READ_ERROR, rig.start(10, true).trace());
      rig.isDiskFailing = false;
      assertEquals("C10 F10 C11 F11", rig.start(10, true).trace());
    }
  }

  @Test
  void oldPagesOfTheChainAreNotReadOnTheStreamThread() throws IOException {
    try (var rig = open()) {
      rig.storeChain(10, 10);
      for (long slot = 11; slot < 1_400; slot++) {
        rig.record(new ChainEntry.Gap(slot, slot, ChainEntry.Reason.UNAVAILABLE));
      }
      rig.isDiskFailing = true;
      assertEquals(READ_ERROR, rig.start(11, true, 1).trace());
      rig.isDiskFailing = false;
      assertEquals("G11-11", rig.start(11, true, 1).trace());
    }
  }

  @Test
  void aReadErrorFailsALaggingConsumerWithoutAGap() throws IOException {
    try (var rig = open()) {
      var consumer = startStalledLive(rig);
      rig.receive(10, 9);
      rig.receive(11, 10);
      rig.isDiskFailing = true;
      rig.resume(consumer);
      assertEquals(READ_ERROR, consumer.trace());
    }
  }

  @Test
  void aReplayWaitsForTheRepairOfADamagedBlock() throws IOException {
    try (var rig = open()) {
      storeDamagedChain(rig);
      var consumer = rig.start(10, true);
      rig.tick(100);
      assertEquals("C10 F10", consumer.trace());
      rig.store(WINNER.shreds());
      rig.tick(1);
      assertEquals("C10 F10 C11 F11 C12 F12", consumer.trace());
    }
  }

  @Test
  void aRepairThatNeverEndsBecomesAGap() throws IOException {
    try (var rig = open()) {
      storeDamagedChain(rig);
      var consumer = rig.start(11, true);
      rig.tick(300_000 / EventDispatcher.TICK_MS);
      assertEquals("G11-11 C12 F12", consumer.trace());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void adjacentUnwrittenBlocksAreOneGap(boolean repairs) throws IOException {
    try (var rig = open()) {
      if (repairs) {
        rig.store.content().suspects().fetching(Set.of());
      }
      rig.storeChain(10, 10);
      for (long slot = 11; slot <= 14; slot++) {
        TestBlock block = TestBlock.of(slot, slot - 1);
        rig.store(block.shreds().subList(0, repairs ? 1 : 0));
        rig.record(block.chainEntry());
      }
      rig.storeChain(15, 15);
      var consumer = rig.start(11, true);
      assertEquals(repairs, consumer.trace().isEmpty());
      List.of(11L, 12L, 13L).forEach(rig.store.content().suspects()::giveUp);
      rig.tick(10);
      rig.store(TestBlock.of(14, 13).shreds());
      rig.tick(1);
      assertEquals(repairs ? "G11-13 C14 F14 C15 F15" : "G11-14 C15 F15", consumer.trace());
      assertTrue(rig.start(12, true).trace().startsWith("G12-"));
    }
  }

  @Test
  void aLaggingConsumerWaitsForTheRepairOfADamagedBlock() throws IOException {
    try (var rig = open()) {
      storeDamagedChain(rig);
      var consumer = startStalledLive(rig);
      rig.begin(WINNER);
      rig.complete(WINNER);
      rig.receive(13, 12);
      rig.resume(consumer);
      rig.tick(3 * StoredBlocks.LAG_TICKS);
      rig.store(WINNER.shreds());
      rig.tick(1);
      assertEquals("C11 C13", consumer.trace());
    }
  }

  @Test
  void aLaggingConsumerReadsAgainUntilTheLedgerHasItsBlock() throws IOException {
    try (var rig = open()) {
      var consumer = startStalledLive(rig);
      rig.store(LOSER.shreds());
      rig.begin(WINNER);
      rig.complete(WINNER);
      rig.receive(12, 11);
      rig.resume(consumer);
      rig.tick(StoredBlocks.LAG_TICKS / 2);
      rig.store(WINNER.shreds());
      rig.tick(1);
      assertEquals("C11 C12", consumer.trace());
    }
  }

  @Test
  void aBlockThatIsNeverStoredBecomesAGap() throws IOException {
    try (var rig = open()) {
      var consumer = startStalledLive(rig);
      rig.begin(WINNER);
      rig.complete(WINNER);
      rig.receive(12, 11);
      rig.resume(consumer);
      rig.tick(StoredBlocks.LAG_TICKS + 1);
      assertEquals("D11 G11-11 C12", consumer.trace());
    }
  }

  @Test
  void anAbortedBlockIsNotReplayed() throws IOException {
    try (var rig = open()) {
      rig.storeChain(10, 10);
      rig.store(TestBlock.aborted(11, 10));
      rig.store(TestBlock.of(12, 10).shreds());
      assertEquals("C10 F10 C12", rig.start(10, false).trace());
    }
  }

  @Test
  void aReplacedBlockIsNotServedFromMemory() throws IOException {
    try (var rig = open()) {
      rig.store(LOSER.shreds());
      rig.start(11, false, 1);
      rig.receive(11, 10);
      rig.receive(12, 11);
      long reads = rig.stored().reads();
      rig.start(11, false, 1);
      assertNotEquals(reads, rig.stored().reads());
    }
  }

  @Test
  void consumersShareABlockAndReleaseIt() throws IOException {
    try (var rig = open()) {
      rig.storeChain(10, 10);
      var first = rig.start(10, true, 1);
      long blockBytes = rig.stored().usedBytes();
      assertNotEquals(0, blockBytes);
      var second = rig.start(10, true, 1);
      rig.tick(3);
      assertEquals(blockBytes, rig.stored().usedBytes());
      rig.resume(first);
      rig.run(() -> rig.feed.stop(second));
      rig.tick(1);
      assertEquals("C10 F10", rig.start(10, true).trace());
      assertEquals(1, rig.stored().reads());
      rig.tick(2);
      assertEquals(0, rig.stored().usedBytes());
    }
  }

  @Test
  void aBlockFromTheLiveStreamCountsUntilAStalledConsumerReleasesIt() throws IOException {
    try (var rig = open()) {
      rig.finalizeBlock(rig.receive(10, 9));
      var consumer = rig.start(10, true, 1);
      assertNotEquals(0, rig.stored().usedBytes());
      assertEquals(0, rig.stored().reads());
      rig.receive(11, 10);
      rig.tick(12);
      assertEquals(0, rig.stored().usedBytes());
      rig.resume(consumer);
      assertEquals("C10 F10", consumer.trace());
    }
  }

  @Test
  void stalledReplaysStayWithinTheLimitAndDoNotStarveOthers() throws IOException {
    try (var rig = new FeedRig(directory, true, 0, 1)) {
      rig.storeChain(10, 13);
      var stalled = rig.start(10, true, 1);
      long blockBytes = rig.stored().usedBytes();
      var cancelled = rig.start(11, true);
      var fast = rig.start(12, true);
      assertEquals(1, rig.stored().reads());
      rig.run(() -> rig.feed.stop(cancelled));
      rig.tick(1);
      assertEquals("C12 F12 C13 F13", fast.trace());
      assertEquals(3, rig.stored().reads());
      assertEquals(blockBytes, rig.stored().usedBytes());
      rig.resume(stalled);
      assertEquals("C10 F10 C11 F11 C12 F12 C13 F13", stalled.trace());
      assertEquals(2 * fast.batches, stalled.batches);
    }
  }

  @Test
  void aRefillRetriesUntilTheLedgerYieldsTheRightBlock() throws IOException {
    try (var rig = open()) {
      rig.store(LOSER.shreds());
      var shreds = rig.stored().block(WINNER.chainEntry().block());
      rig.tick(2);
      rig.store(WINNER.shreds());
      rig.isDiskFailing = true;
      rig.tick(2);
      assertFalse(shreds.isDone());
      rig.isDiskFailing = false;
      rig.tick(1);
      assertArrayEquals(WINNER.shreds().toArray(), shreds.resultNow().toArray());
    }
  }

  @Test
  void refillsOfMissingBlocksPauseTheStreamOnlyOnce() throws IOException {
    try (var rig = open()) {
      var first = rig.stored().block(10);
      rig.run(() -> {});
      rig.tick(StoredBlocks.LAG_TICKS - 1);
      assertFalse(first.isDone());
      rig.tick(1);
      assertEquals(List.of(), first.resultNow());
      var second = rig.stored().block(11);
      rig.run(() -> {});
      assertEquals(List.of(), second.resultNow());
    }
  }
}
