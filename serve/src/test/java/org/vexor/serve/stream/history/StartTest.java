package org.vexor.serve.stream.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.serve.stream.TestBlock;
import org.vexor.turbine.entries.StreamEvent;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.StoreOptions;

/// Tests that a consumer gets data or a gap from exactly the slot that it names. See
/// [FeedRig.Consumer] for the notation of traces.
final class StartTest {
  @TempDir private Path directory;

  private FeedRig open(boolean usesLedger) throws IOException {
    return new FeedRig(directory, usesLedger, 1 << 20, 1 << 20);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, Integer.MAX_VALUE})
  void theGapAfterARestartEndsAtTheParentOfTheFirstBlock(int room) throws IOException {
    try (var rig = open(false)) {
      var consumer = rig.start(5, false, room);
      assertEquals("", consumer.trace());
      rig.begin(TestBlock.of(30, 28));
      rig.resume(consumer);
      assertEquals("G5-28", consumer.trace());
      assertEquals(29, rig.feed.firstUnsettledSlot(consumer));
      rig.complete(TestBlock.of(30, 28));
      assertEquals("G5-28 C30", consumer.trace());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 1_999})
  void aBlockFarAheadOfTheClusterNeitherCausesNorHidesAGap(int parent) throws IOException {
    try (var rig = open(false)) {
      rig.clusterSlot = 8;
      var consumer = rig.start(5, false);
      rig.receive(2_000, parent);
      rig.receive(8, 7);
      assertEquals("C2000 G5-7 C8", consumer.trace());
    }
  }

  @Test
  void aBlockFarAheadOfTheClusterDoesNotAdvanceTheResumeSlot() throws IOException {
    try (var rig = open(false)) {
      rig.clusterSlot = 8;
      TestBlock block = rig.receive(2_000, 4);
      var events = rig.history.live().events(2_000, block.chainEntry().block().id());
      assertEquals(8, ((StreamEvent.Completed) events.getLast()).resumeSlot());
    }
  }

  @Test
  void blocksWhoseChainEntriesWerePurgedAreAGap() throws IOException {
    // The ledger holds four blocks, each in its own segment.
    var options = new StoreOptions(900 << 10, Duration.ofDays(36_500), 4 << 10);
    try (var rig = new FeedRig(directory, options, true, 1 << 20, 1 << 20)) {
      // As in a backfill, a later slot is stored first, and so is purged first.
      for (long slot : new long[] {7, 5, 6}) {
        rig.store(TestBlock.of(slot, slot - 1).shreds());
      }
      for (long slot = 5; slot <= 7; slot++) {
        rig.record(TestBlock.of(slot, slot - 1).chainEntry());
      }
      rig.storeChain(8, 9);
      assertEquals("G5-7 C8 F8 C9 F9", rig.start(5, false).trace());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFirstBlockThatArrivesAfterItsChildIsNoGap(boolean usesLedger) throws IOException {
    try (var rig = open(usesLedger)) {
      rig.finalizeBlock(rig.receive(4, 3));
      var consumer = rig.start(5, false);
      rig.receive(6, 5);
      rig.finalizeBlock(rig.receive(5, 4));
      assertEquals(usesLedger ? "C5 C6 F5" : "C6 C5 F5", consumer.trace());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anOpenParentIsNoGapWithoutFinality(boolean usesLedger) throws IOException {
    try (var rig = open(usesLedger)) {
      rig.receive(10, 9);
      rig.begin(TestBlock.of(11, 10));
      var consumer = rig.start(11, false);
      rig.receive(12, 11);
      rig.tick(100);
      rig.complete(TestBlock.of(11, 10));
      assertEquals(usesLedger ? "C11 C12" : "C12 C11", consumer.trace());
    }
  }

  @Test
  void aRepairableParentIsNoGapWithoutFinality() throws IOException {
    try (var rig = open(true)) {
      rig.store.content().repairsFrom(0);
      rig.receive(10, 9);
      var consumer = rig.start(11, false);
      rig.receive(12, 11);
      rig.tick(100);
      rig.receive(11, 10);
      assertEquals("C11 C12", consumer.trace());
    }
  }

  @Test
  void aLiveGapBeginsAtTheNamedSlot() throws IOException {
    try (var rig = open(false)) {
      rig.finalizeBlock(rig.receive(10, 9));
      var consumer = rig.start(15, false);
      var slow = rig.start(16, false, 0);
      rig.run(
          () -> rig.history.live().gap(new ChainEntry.Gap(11, 20, ChainEntry.Reason.UNAVAILABLE)));
      rig.resume(slow);
      assertEquals("G15-20", consumer.trace());
      assertEquals("G16-20", slow.trace());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, Integer.MAX_VALUE})
  void aChangeToFinalizedBeforeTheChainBeginsReportsTheEarlierBlocks(int room) throws IOException {
    try (var rig = open(true)) {
      var consumer = rig.startLive();
      consumer.room = room;
      rig.receive(5, 4);
      var finalized = rig.start(rig.feed.firstUnsettledSlot(consumer), true);
      rig.finalizeBlock(rig.receive(8, 7));
      assertEquals("G5-7 C8 F8", finalized.trace());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSlotFarBeyondTheAdvancingClusterFails(boolean usesLedger) throws IOException {
    try (var rig = open(usesLedger)) {
      var stale = rig.start(1_000, false);
      var near = rig.start(500, false);
      rig.receive(5, 4);
      rig.tick(200);
      assertEquals("", stale.trace(), "a stalled node may only be offline");

      rig.receive(30, 5);
      rig.tick(1);
      assertTrue(stale.trace().startsWith("cannot start at slot 1000"), stale.trace());
      assertEquals("", near.trace());
    }
  }

  @Test
  void oldBlocksAfterAStartDoNotFailACurrentSlot() throws IOException {
    try (var rig = open(false)) {
      var consumer = rig.start(1_000, false);
      rig.receive(5, 4);
      rig.tick(30);
      rig.receive(30, 5);
      rig.tick(30);
      rig.receive(1_000, 999);
      rig.tick(200);
      assertEquals("C1000", consumer.trace());
    }
  }

  @Test
  void theGapOfADamagedBlockIncludesTheSkippedSlotsBeforeIt() throws IOException {
    try (var rig = open(true)) {
      rig.storeChain(4, 4);
      rig.store(TestBlock.of(7, 6).shreds());
      rig.record(TestBlock.of(7, 4).chainEntry());
      assertEquals("C4 F4 G5-7", rig.start(4, true).trace());
      assertEquals("G6-7", rig.start(6, true).trace());
    }
  }

  @Test
  void skippedSlotsAreNoGapAndEarlierSlotsAreWithheld() throws IOException {
    try (var rig = open(false)) {
      var consumer = rig.start(5, false);
      rig.finalizeBlock(rig.receive(4, 3));
      rig.finalizeBlock(rig.receive(8, 4));
      assertEquals("C8 F8", consumer.trace());
    }
  }

  @Test
  void aFirstBlockThatNeverCompletesIsAGap() throws IOException {
    try (var rig = open(false)) {
      var consumer = rig.start(5, false);
      rig.begin(TestBlock.of(5, 4));
      rig.receive(6, 5);
      rig.run(() -> rig.history.live().abandoned(5));
      rig.receive(7, 6);
      assertEquals("C6 D5 G5-5 C7", consumer.trace());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void holesBeforeTheFinalizedChainBeginsAreGaps(boolean usesLedger) throws IOException {
    try (var rig = open(usesLedger)) {
      var consumer = rig.start(5, false);
      rig.receive(5, 4);
      rig.receive(7, 6);
      rig.receive(6, 5);
      rig.receive(20, 19);
      rig.finalizeBlock(rig.receive(30, 29));
      rig.finalizeBlock(rig.receive(31, 30));
      assertEquals("C5 C7 C6 C20 C30 G8-19 G21-29 F30 C31 F31", consumer.trace());
    }
  }

  @Test
  void aChainThatBeginsWithAGapIsPrecededByTheRest() throws IOException {
    try (var rig = open(false)) {
      var consumer = rig.start(5, false);
      rig.run(
          () -> rig.history.live().gap(new ChainEntry.Gap(9, 12, ChainEntry.Reason.UNAVAILABLE)));
      assertEquals("G5-8 G9-12", consumer.trace());
    }
  }

  @Test
  void withoutALedgerTheUnfinalizedBlocksInMemoryAreReplayed() throws IOException {
    try (var rig = open(false)) {
      rig.finalizeBlock(rig.receive(10, 9));
      rig.receive(11, 10);
      rig.begin(TestBlock.of(12, 11));
      var early = rig.start(5, false);
      var exact = rig.start(11, false);
      var late = rig.start(13, false);
      rig.complete(TestBlock.of(12, 11));
      rig.receive(13, 12);
      assertEquals("G5-10 C11 C12 C13", early.trace());
      assertEquals("C11 C12 C13", exact.trace());
      assertEquals("C13", late.trace());
      assertEquals(3 * late.batches, exact.batches);
    }
  }

  @Test
  void withoutALedgerAHoleInMemoryEndsTheReplayableRange() throws IOException {
    try (var rig = open(false)) {
      rig.receive(10, 9);
      rig.receive(12, 11);
      assertEquals("G10-11 C12", rig.start(10, false).trace());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aStoredGapBeginsAtTheNamedSlot(boolean isFinalizedOnly) throws IOException {
    try (var rig = open(true)) {
      rig.storeChain(10, 10);
      rig.record(new ChainEntry.Gap(11, 14, ChainEntry.Reason.UNAVAILABLE));
      assertEquals("G13-14", rig.start(13, isFinalizedOnly).trace());
      assertEquals("G7-9 C10 F10 G11-14", rig.start(7, isFinalizedOnly).trace());
    }
  }

  @Test
  void aLedgerWithoutFinalityReportsTheSlotsBeforeItsFirstBlock() throws IOException {
    try (var rig = open(true)) {
      rig.store(TestBlock.of(10, 9).shreds());
      rig.store(TestBlock.of(13, 10).shreds());
      assertEquals("G7-9 C10 C13", rig.start(7, false).trace());
      assertEquals("C10 C13", rig.start(10, false).trace());
    }
  }

  @Test
  void theFirstUnsettledSlotFollowsWhatWasDelivered() throws IOException {
    try (var rig = open(true)) {
      rig.finalizeBlock(rig.receive(10, 9));
      var consumer = new FeedRig.Consumer();
      consumer.room = 0;
      rig.run(() -> rig.feed.start(consumer));
      rig.finalizeBlock(rig.receive(11, 10));
      rig.receive(12, 11);
      assertEquals(11, rig.feed.firstUnsettledSlot(consumer));
      rig.resume(consumer);
      assertEquals(12, rig.feed.firstUnsettledSlot(consumer));
    }
  }

  @Test
  void unfinalizedBlocksAreIncludedFromTheExactPosition() throws IOException {
    try (var rig = open(true)) {
      rig.finalizeBlock(rig.receive(10, 9));
      rig.receive(11, 10);
      var consumer = rig.start(10, true, 2);
      rig.run(() -> rig.feed.includeUnfinalized(consumer));
      rig.resume(consumer);
      rig.receive(12, 11);
      assertEquals("C10 F10 C11 C12", consumer.trace());
      assertEquals(rig.start(10, false).batches, consumer.batches);
    }
  }

  @Test
  void unfinalizedBlocksAreIncludedBeforeTheChainBegins() throws IOException {
    try (var rig = open(true)) {
      var consumer = new FeedRig.Consumer();
      rig.run(() -> rig.feed.start(consumer, OptionalLong.empty(), true));
      TestBlock block = rig.receive(10, 9);
      rig.run(() -> rig.feed.includeUnfinalized(consumer));
      rig.finalizeBlock(block);
      assertEquals("C10 F10", consumer.trace());
    }
  }
}
