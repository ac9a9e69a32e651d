package org.vexor.serve.stream.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.serve.stream.TestBlock;
import org.vexor.solana.Hash;
import org.vexor.turbine.store.ChainEntry;

/// Tests a stream across holes, forks, read errors and restarts. See [FeedRig.Consumer] for the
/// notation of traces.
final class ContinuityTest {
  @TempDir private Path directory;

  private FeedRig open() throws IOException {
    return new FeedRig(directory, true, 1 << 20, 1 << 20);
  }

  /// Opens a ledger in which an earlier run has finalized 10, 11 and 13.
  private FeedRig restart() throws IOException {
    try (var rig = open()) {
      rig.storeChain(10, 11);
      rig.store(TestBlock.of(13, 11).shreds());
      rig.record(TestBlock.of(13, 11).chainEntry());
    }
    return open();
  }

  private static void reportOverload(FeedRig rig, long slot) {
    var gap = new ChainEntry.Gap(slot, slot, ChainEntry.Reason.OVERLOADED);
    rig.run(() -> rig.history.live().gap(gap));
  }

  @Test
  void theResumeSlotAdvancesOnlyOverLinkedBlocksAndGaps() throws IOException {
    try (var rig = open()) {
      var consumer = rig.startLive();
      rig.receive(10, 9);
      rig.receive(12, 11);
      assertEquals(11, consumer.resumeSlot);
      rig.receive(11, 10);
      rig.receive(14, 12);
      assertEquals(15, consumer.resumeSlot);

      rig.begin(TestBlock.of(17, 14));
      rig.run(() -> rig.history.live().abandoned(17));
      rig.receive(18, 17);
      assertEquals(15, consumer.resumeSlot);
      reportOverload(rig, 17);
      rig.receive(19, 18);
      assertEquals(20, consumer.resumeSlot);
    }
  }

  @Test
  void oneGapCoversAMissingBlockAndTheSlotsThatAPossibleForkSkips() throws IOException {
    try (var rig = open()) {
      rig.store(TestBlock.of(5, 4).shreds());
      rig.store(TestBlock.of(8, 5).shreds());
      rig.store(TestBlock.of(10, 9).shreds());
      var consumer = rig.start(5, false);
      rig.tick(100);
      assertEquals("C5 C8 G6-9 C10", consumer.trace());
      assertEquals("C10", rig.start(10, false).trace());
    }
  }

  @ParameterizedTest
  @CsvSource({"39, 6", "40, 40"})
  void onlyRecentSkippedSlotsExtendAGap(long missingSlot, long firstGapSlot) throws IOException {
    try (var rig = open()) {
      rig.store(TestBlock.of(5, 4).shreds());
      for (long slot = 7; slot < missingSlot; slot++) {
        rig.store(TestBlock.of(slot, slot == 7 ? 5 : slot - 1).shreds());
      }
      rig.store(TestBlock.of(missingSlot + 1, missingSlot).shreds());
      var consumer = rig.start(5, false);
      rig.tick(100);
      assertEquals(
          "G%d-%d C%d".formatted(firstGapSlot, missingSlot, missingSlot + 1),
          consumer.trace().substring(consumer.trace().indexOf('G')));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRefillIsAGapOnlyIfTheLedgerIsReadable(boolean isDiskFailing) throws IOException {
    try (var rig = open()) {
      var consumer = rig.startLive();
      rig.store(TestBlock.of(10, 9).shreds().subList(0, 64));
      rig.isDiskFailing = isDiskFailing;
      var refill = rig.stored().block(TestBlock.of(10, 9).chainEntry().block());
      rig.tick(StoredBlocks.LAG_TICKS + 2);
      assertEquals(List.of(), refill.getNow(null));

      reportOverload(rig, 10);
      String expected = isDiskFailing ? "cannot read the ledger" : "G10-10";
      assertTrue(consumer.trace().startsWith(expected), consumer.trace());
    }
  }

  @Test
  void aListenerKeepsReceivingEventsAtOnceAfterAReadError() throws IOException {
    try (var rig = open()) {
      List<Long> slots = new ArrayList<>();
      rig.history.addListener(event -> slots.add(event.slot()));
      rig.store(TestBlock.of(10, 9).shreds().subList(0, 64));
      rig.isDiskFailing = true;
      var _ = rig.stored().block(TestBlock.of(10, 9).chainEntry().block());
      rig.tick(StoredBlocks.LAG_TICKS + 2);
      rig.run(
          () -> {
            rig.history.live().gap(new ChainEntry.Gap(10, 10, ChainEntry.Reason.OVERLOADED));
            rig.history.live().started(11, 10);
            assertEquals(List.of(10L, 11L), slots);
          });
    }
  }

  @Test
  void aReplayOmitsABlockThatTheUnverifiedChainSkipped() throws IOException {
    try (var rig = open()) {
      rig.receive(5, 4);
      rig.receive(6, 5);
      rig.receive(7, 5);
      rig.run(() -> rig.history.live().abandoned(6));
      rig.receive(8, 7);
      assertEquals("C5 C7 C8", rig.start(5, false).trace());
      rig.receive(6, 5);
      assertEquals("C5 C6 C7 C8", rig.start(5, false).trace());
    }
  }

  @Test
  void aReplayDoesNotRepeatABlockThatItHasRetracted() throws IOException {
    try (var rig = open()) {
      rig.store(TestBlock.of(5, 4).shreds());
      rig.store(TestBlock.of(6, 5).shreds());
      rig.store(TestBlock.of(7, 5).shreds());
      var consumer = rig.start(5, false);
      rig.run(() -> rig.history.live().abandoned(6));
      rig.receive(8, 7);
      rig.tick(100);
      assertEquals("C5 C6 C7 D6 C8", consumer.trace());
    }
  }

  @Test
  void aReplayReportsSkippedBlocksOnWhichTheChainContinues() throws IOException {
    try (var rig = open()) {
      rig.verifiesFinality = false;
      rig.receive(4, 3);
      rig.receive(5, 4);
      rig.receive(6, 5);
      rig.receive(7, 4);
      rig.run(() -> rig.history.live().abandoned(5));
      rig.run(() -> rig.history.live().abandoned(6));
      rig.receive(12, 6);
      var consumer = rig.start(4, false);
      rig.tick(100);
      assertEquals("C4 C7 G5-6 C12", consumer.trace());
    }
  }

  @Test
  void aReplayHasABlockThatOnlyTheLiveStreamLost() throws IOException {
    try (var rig = open()) {
      rig.store(TestBlock.of(5, 4).shreds());
      rig.begin(TestBlock.of(5, 4));
      rig.run(() -> rig.history.live().abandoned(5));
      assertEquals("C5", rig.start(5, false).trace());
    }
  }

  @Test
  void anOldChainDoesNotDelayAReplayWithoutFinality() throws IOException {
    try (var rig = restart()) {
      assertTrue(rig.history.hasFinality());
      rig.verifiesFinality = false;
      assertFalse(rig.history.hasFinality());

      rig.receive(50, 49);
      var consumer = rig.start(14, false);
      rig.tick(100);
      assertEquals("G14-49 C50", consumer.trace());
    }
  }

  @Test
  void blocksThatTheRecordedChainContradictsAreRetractedOrWithheld() throws IOException {
    try (var rig = restart()) {
      var consumer = rig.startLive();
      rig.receive(11, 10);
      rig.receive(12, 11);
      rig.receive(13, 12);
      rig.finalizeBlock(rig.receive(14, 13));
      rig.receive(10, 8);
      rig.tick(3);
      assertEquals("C11 C12 C13 C14 F14 D12 D13", consumer.trace());
    }
  }

  /// Streams empty blocks that each have the same ID.
  private static void receiveEmpty(FeedRig rig, long firstSlot, int count) {
    for (long slot = firstSlot; slot < firstSlot + count; slot++) {
      long blockSlot = slot;
      rig.run(
          () -> {
            rig.history.live().started(blockSlot, blockSlot - 1);
            rig.history.live().finished(blockSlot, Optional.of(Hash.ZERO));
          });
      rig.tick(1);
    }
  }

  @Test
  void aContradictedBlockIsRetractedAfterAnyNumberOfOtherOldBlocks() throws IOException {
    try (var rig = open()) {
      rig.storeChain(10, 10);
      rig.record(new ChainEntry.Gap(11, 2_000, ChainEntry.Reason.UNAVAILABLE));
    }
    try (var rig = open()) {
      var consumer = rig.startLive();
      rig.receive(10, 8);
      receiveEmpty(rig, 11, SettledSlots.MAX_SUSPECTS + 1);
      rig.finalizeBlock(rig.receive(2_001, 2_000));
      rig.tick(3);
      assertTrue(consumer.trace().endsWith("F2001 D10"), consumer.trace());
    }
  }

  @Test
  void contradictedBlocksBeyondTheLimitAreAGap() throws IOException {
    try (var rig = open()) {
      rig.store(TestBlock.of(2_000, 9).shreds());
      rig.record(TestBlock.of(2_000, 9).chainEntry());
    }
    try (var rig = open()) {
      var consumer = rig.startLive();
      receiveEmpty(rig, 10, SettledSlots.MAX_SUSPECTS + 2);
      rig.finalizeBlock(rig.receive(2_001, 2_000));
      rig.tick(3);
      assertTrue(consumer.trace().contains("F2001 D12 D13"), consumer.trace());
      assertTrue(consumer.trace().endsWith("D1035 G10-11"), consumer.trace());
    }
  }

  @Test
  void aContradictedBlockIsRetractedAfterAReadError() throws IOException {
    try (var rig = restart()) {
      var consumer = rig.startLive();
      rig.isDiskFailing = true;
      receiveEmpty(rig, 10, 1);
      rig.isDiskFailing = false;
      rig.finalizeBlock(rig.receive(14, 13));
      rig.tick(3);
      assertEquals("C10 C14 F14 D10", consumer.trace());
    }
  }

  @Test
  void blocksOfAResetClusterPass() throws IOException {
    try (var rig = restart()) {
      var consumer = rig.startLive();
      TestBlock first = rig.receive(10, 8);
      rig.tick(3);
      rig.run(() -> rig.history.live().finalized(10, first.chainEntry().block().id()));
      rig.receive(12, 10);
      rig.tick(3);
      assertEquals("C10 F10 C12", consumer.trace());
    }
  }
}
