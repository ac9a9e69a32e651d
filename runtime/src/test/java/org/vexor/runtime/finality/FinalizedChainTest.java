package org.vexor.runtime.finality;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.runtime.finality.FinalizedChain.Proof;
import org.vexor.runtime.finality.ResumePolicy.Sources;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.FinalityLog;
import org.vexor.turbine.store.ShredStore;
import org.vexor.turbine.store.StoreOptions;
import org.vexor.turbine.store.StoreRecorder;
import org.vexor.turbine.tvu.ChainProgress;

final class FinalizedChainTest {
  private static final int SAME = 0;
  private static final int OTHER = 1;
  private static final long SECOND_NS = 1_000_000_000;
  private static final ChainLimits LIMITS = new ChainLimits(true, 40, Duration.ofSeconds(3));
  private static final Proof FAST =
      new Proof(FinalBlock.Evidence.FAST, 8, 10, OptionalLong.empty());

  @TempDir private Path directory;
  private final List<String> events = new ArrayList<>();
  private final CompletedBlocks completed = new CompletedBlocks(10_000);
  private long nowNs = 5 * SECOND_NS;
  private FinalizedChain chain = chain(LIMITS, -1, Sources.NONE);

  private FinalizedChain chain(ChainLimits limits, long resumeAfter, Sources sources) {
    var listener =
        ChainListener.of(
            entry ->
                events.add(
                    entry instanceof ChainEntry.Gap gap
                        ? gap.firstSlot() + "-" + gap.lastSlot() + " " + gap.reason()
                        : Long.toString(entry.lastSlot())));
    return new FinalizedChain(
        completed, limits, new ResumePolicy(resumeAfter, () -> sources), List.of(listener), nowNs);
  }

  private static BlockRef ref(int cluster, long slot) {
    return new BlockRef(
        slot, Hash.of(ByteBuffer.allocate(Hash.LENGTH).putInt(cluster).putLong(slot).array()));
  }

  private void complete(int cluster, long slot, long parent) {
    chain.complete(
        new CompletedBlocks.Completed(ref(cluster, slot), ref(cluster, parent), nowNs), nowNs);
  }

  private void prove(int cluster, long slot) {
    chain.prove(ref(cluster, slot), FAST, nowNs);
    chain.emit(100, nowNs);
  }

  private void receive(int cluster, long slot) {
    complete(cluster, slot, slot - 1);
    prove(cluster, slot);
  }

  /// Resumes after a ledger with the blocks 1000 and 1002, a gap up to 1099, and the block 1100.
  ///
  /// @param rpcSlot negative for no RPC node
  private void resumeWithLedger(long rpcSlot) throws IOException {
    ShredStore store = ShredStore.open(directory, StoreOptions.ofBytes(1 << 20));
    var recorder = new StoreRecorder(store, () -> 0, () -> 0);
    for (ChainEntry entry :
        List.of(
            new ChainEntry.Block(ref(SAME, 1_000), 999),
            new ChainEntry.Block(ref(SAME, 1_002), 1_000),
            new ChainEntry.Gap(1_003, 1_099, ChainEntry.Reason.UNAVAILABLE),
            new ChainEntry.Block(ref(SAME, 1_100), 1_099))) {
      var shred = ByteBuffer.allocate(ShredLayout.DATA_SHRED_BYTES).order(ByteOrder.LITTLE_ENDIAN);
      shred.putLong(ShredLayout.SLOT_OFFSET, entry.lastSlot());
      recorder.accept(shred.array(), 0, shred.capacity());
      recorder.finalized(entry);
    }
    recorder.onClose();
    resume(Optional.of(store.content().finality()), rpcSlot);
  }

  private void resume(Optional<FinalityLog> log, long rpcSlot) {
    OptionalLong rpc = rpcSlot < 0 ? OptionalLong.empty() : OptionalLong.of(rpcSlot);
    chain = chain(LIMITS, 1_100, new Sources(log, () -> rpc, _ -> events.add("moved aside")));
  }

  @ParameterizedTest
  @CsvSource({
    "500, -1", // no RPC node
    "500, 1105", // the RPC node is current
    "990, 1069", // it trails only a little
    "500, 500", // it lags as much as the feed, before all records
    "999, 1068",
    "1000, 1000", // the block is recorded
    "1050, 1050", // the slot is in a gap
    "1100, 1100"
  })
  void anOldCertificateIsIgnored(long slot, long rpcSlot) throws IOException {
    resumeWithLedger(rpcSlot);
    receive(SAME, slot);
    assertEquals(ChainProgress.UNKNOWN, chain.progress());
    receive(SAME, 1_101);
    assertEquals(List.of("1101"), events);
  }

  @ParameterizedTest
  @CsvSource({
    "1000, -1", // another block for a recorded slot
    "1001, 2000", // a block in a skipped slot
    "1100, -1"
  })
  void anotherClusterStartsANewChain(long slot, long rpcSlot) throws IOException {
    resumeWithLedger(rpcSlot);
    receive(OTHER, slot);
    receive(OTHER, slot + 1);
    assertEquals(List.of("moved aside", "" + slot, "" + (slot + 1)), events);
  }

  @Test
  void aClusterThatIsAheadOfTheLedgerIsRecognizedByItsParent() throws IOException {
    resumeWithLedger(-1);
    receive(OTHER, 1_102);
    receive(OTHER, 1_101);
    assertEquals(List.of("moved aside", "1101", "1102"), events);
  }

  @ParameterizedTest
  @CsvSource({"1068, -1, true", "1069, -1, false", "500, 501, true", "500, 1101, false"})
  void withoutARecordedChainNothingIsMovedAside(long slot, long rpcSlot, boolean startsAnew) {
    resume(Optional.empty(), rpcSlot);
    receive(SAME, slot);
    assertEquals(startsAnew ? List.of("" + slot) : List.of(), events);
  }

  @Test
  void aNewChainBeginsAtTheOldestRecentBlock() {
    complete(SAME, 486, 485);
    complete(SAME, 487, 486);
    receive(SAME, 1_000);
    assertEquals(487, chain.progress().firstSlot());
  }

  @Test
  void aNewChainIncludesTheBlocksThatCompleteBeforeItsFirstEntry() {
    prove(SAME, 10);
    complete(SAME, 11, 10);
    complete(SAME, 8, 7);
    assertEquals(List.of(new ChainProgress.Hole(8, ref(SAME, 10))), chain.progress().holes());
    complete(SAME, 10, 8);
    prove(SAME, 11);
    complete(SAME, 7, 6);
    receive(SAME, 12);
    assertEquals(List.of("8", "10", "11", "12"), events);
    assertEquals(8, chain.progress().firstSlot());
  }

  @ParameterizedTest
  @CsvSource({"487, 1001", "488, 488"})
  void onlyARecentBlockMovesTheStartBack(long slot, long firstSlot) {
    prove(SAME, 1_000);
    complete(SAME, slot, slot - 1);
    assertEquals(firstSlot, chain.progress().firstSlot());
  }

  @Test
  void aLateBlockDoesNotMoveTheStartOfAResumedChain() {
    resume(Optional.empty(), -1);
    prove(SAME, 1_102);
    complete(SAME, 1_100, 1_099);
    assertEquals(1_101, chain.progress().nextSlot());
  }

  @Test
  void aNewChainWithoutBlocksBeginsAfterTheCertificate() {
    prove(SAME, 10);
    assertEquals(11, chain.progress().nextSlot());
    assertFalse(chain.needsCertificate(10));
    assertTrue(chain.needsCertificate(11));
  }

  @Test
  void emitsNoMoreThanTheLimit() {
    for (long slot = 10; slot < 15; slot++) {
      complete(SAME, slot, slot - 1);
    }
    chain.prove(ref(SAME, 14), FAST, nowNs);
    assertFalse(chain.needsCertificate(14));
    assertTrue(chain.needsCertificate(13));
    assertEquals(2, chain.emit(2, nowNs));
    assertEquals(List.of("10", "11"), events);
    assertEquals(3, chain.emit(9, nowNs));
  }

  @Test
  void aLosingBlockIsNotEmitted() {
    receive(SAME, 10);
    complete(OTHER, 11, 10);
    receive(SAME, 12);
    assertEquals(List.of(new ChainProgress.Hole(11, ref(SAME, 11))), chain.progress().holes());
    complete(SAME, 11, 10);
    chain.emit(9, nowNs);
    complete(OTHER, 11, 10);
    assertEquals(List.of("10", "11", "12"), events);
    assertEquals(null, completed.find(ref(OTHER, 11)));
  }

  @Test
  void aRepairedBlockRevealsItsMissingParent() {
    receive(SAME, 10);
    receive(SAME, 15);
    complete(SAME, 14, 12);
    assertEquals(List.of(new ChainProgress.Hole(11, ref(SAME, 12))), chain.progress().holes());
    assertEquals(0, chain.emit(9, nowNs));
  }

  @Test
  void holesBeginAfterTheProvedBlockBeforeThem() {
    receive(SAME, 10);
    prove(SAME, 13);
    prove(SAME, 16);
    assertEquals(
        List.of(
            new ChainProgress.Hole(11, ref(SAME, 13)), new ChainProgress.Hole(14, ref(SAME, 16))),
        chain.progress().holes());
  }

  @Test
  void progressBelowAMissingBlockRestartsItsTimeout() {
    receive(SAME, 10);
    receive(SAME, 20);
    for (long slot = 21; slot <= 24; slot++) {
      nowNs += SECOND_NS;
      receive(SAME, slot);
      if (slot == 22) {
        complete(SAME, 11, 10);
      }
    }
    assertEquals(List.of("10"), events);
    nowNs += SECOND_NS;
    receive(SAME, 25);
    assertEquals("11-19 UNAVAILABLE", events.get(1));
  }

  @Test
  void withoutRepairTheTimeoutRunsWithoutNewCertificates() {
    chain = chain(new ChainLimits(false, 40, Duration.ofSeconds(3)), -1, Sources.NONE);
    receive(SAME, 10);
    receive(SAME, 100);
    nowNs += 60 * SECOND_NS; // a pause counts for at most 2 s
    chain.emit(9, nowNs);
    assertEquals(List.of("10"), events);
    nowNs += SECOND_NS;
    chain.emit(9, nowNs);
    assertEquals(List.of("10", "11-99 REPAIR_DISABLED", "100"), events);
  }

  @Test
  void anOutageIsCutToTheBackfillLimit() {
    receive(SAME, 10);
    prove(SAME, 51);
    assertEquals(List.of("10", "11-11 BACKFILL_LIMIT"), events);
  }

  @Test
  void aMissingBlockIsGivenUpBeyondTheMaximumLag() {
    receive(SAME, 10);
    prove(SAME, 11);
    prove(SAME, 11 + LIMITS.maxLagSlots());
    assertEquals(List.of("10"), events);
    prove(SAME, 12 + LIMITS.maxLagSlots());
    assertEquals("11-11 BACKFILL_LIMIT", events.get(1));
  }

  @Test
  void completionTimesAreKeptOnlyForRecentSlots() {
    for (long slot = 10; slot <= 74; slot++) {
      receive(SAME, slot);
    }
    assertEquals(null, completed.find(ref(SAME, 10)));
    assertTrue(completed.find(ref(SAME, 11)) != null);
  }
}
