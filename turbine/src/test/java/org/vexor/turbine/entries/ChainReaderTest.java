package org.vexor.turbine.entries;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.solana.entry.EntryChain;
import org.vexor.testkit.fs.FaultyFileSystem;
import org.vexor.turbine.entries.ChainReader.Result;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shredder.BlockShredder;
import org.vexor.turbine.shredder.ShredOutput;
import org.vexor.turbine.shredder.Shredder;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.ShredStore;
import org.vexor.turbine.store.StoreContent;
import org.vexor.turbine.store.StoreOptions;
import org.vexor.turbine.store.StoreRecorder;

final class ChainReaderTest {
  private record Block(BlockRef ref, List<byte[]> shreds) {}

  private static final Ed25519Signer SIGNER = new Ed25519Signer(Keypair.fromSeed(new byte[32]));
  private static final Block WINNER = block(10, "winner");
  private static final Block LOSER = block(10, "loser");
  private static final Result ABSENT = new Result.Absent();
  private static final Result REPAIRING = new Result.Repairing();

  private final FaultyFileSystem disk = new FaultyFileSystem();
  private long nowNs = 7_000_000_000_000L;
  private ShredStore store;
  private StoreRecorder recorder;
  private StoreContent ledger;
  private ChainReader reader;

  private static ShredOutput dataShredsTo(List<byte[]> shreds) {
    return (bytes, offset, length) -> {
      if (length == ShredLayout.DATA_SHRED_BYTES) {
        shreds.add(Arrays.copyOfRange(bytes, offset, offset + length));
      }
    };
  }

  private static Block block(long slot, String producer) {
    List<byte[]> shreds = new ArrayList<>();
    ShredOutput output = dataShredsTo(shreds);
    var shredder = new BlockShredder(SIGNER::sign, 7);
    shredder.begin(slot, new BlockComponent.Header(slot - 1, Hash.ZERO), new byte[32], output);
    Hash id =
        shredder.end(
            new BlockComponent.Footer(Hash.ZERO, slot, producer),
            new EntryChain(Hash.ZERO).tick(1),
            output);
    return new Block(new BlockRef(slot, id), shreds);
  }

  @BeforeEach
  void open(@TempDir Path directory) throws IOException {
    store = ShredStore.open(disk.wrap(directory), StoreOptions.ofBytes(1 << 30));
    recorder = new StoreRecorder(store, () -> nowNs, () -> 1);
    ledger = store.content();
    reader = new ChainReader(ledger, _ -> true, () -> nowNs);
  }

  @AfterEach
  void close() {
    disk.inject(FaultyFileSystem.Fault.NONE);
    recorder.onClose();
  }

  private void store(List<byte[]> shreds) throws IOException {
    for (byte[] shred : shreds) {
      store.append(1, shred, 0, shred.length);
    }
    store.commit();
  }

  private void record(ChainEntry entry) {
    recorder.finalized(entry);
    recorder.doWork();
  }

  private void finalizeBlock(Block block) {
    record(new ChainEntry.Block(block.ref(), block.ref().slot() - 1));
  }

  /// Finalizes `WINNER` while the ledger holds only `LOSER`, with repair enabled.
  private void damage() throws IOException {
    store(LOSER.shreds());
    finalizeBlock(WINNER);
    ledger.suspects().fetching(Set.of());
  }

  private void abandonRepair() {
    ledger.suspects().remove(10);
  }

  private static void assertFound(Block expected, boolean hasId, Result result) {
    var found = assertInstanceOf(Result.Found.class, result);
    assertEquals(expected.ref().slot(), found.slot());
    assertEquals(Optional.of(expected.ref().id()).filter(_ -> hasId), found.id());
    assertArrayEquals(expected.shreds().toArray(), found.shreds().toArray());
  }

  @Test
  void aGapBeginsAtTheRequestedSlot() throws IOException {
    var gap = new ChainEntry.Gap(5, 9, ChainEntry.Reason.UNAVAILABLE);
    record(gap);
    store(WINNER.shreds());
    finalizeBlock(WINNER);
    assertEquals(Optional.of(gap), reader.entry(2));
    assertEquals(Optional.of(gap), reader.entry(5));
    assertEquals(Optional.of(new ChainEntry.Gap(7, 9, gap.reason())), reader.entry(7));
    assertEquals(Optional.of(new ChainEntry.Block(WINNER.ref(), 9)), reader.entry(10));
    assertEquals(Optional.empty(), reader.entry(11));
  }

  @Test
  void theFinalizedBlockIsReadEvenIfAnotherWasStoredLater() throws IOException {
    store(WINNER.shreds());
    store(LOSER.shreds());
    assertFound(LOSER, false, reader.read(10));
    finalizeBlock(WINNER);
    assertFound(WINNER, true, reader.read(10));
    assertFound(WINNER, true, reader.read(WINNER.ref()));
    assertEquals(3, reader.blockReads());
  }

  @Test
  void aTowerBlockIsReadByTheRootOfItsLastFecSet() throws IOException {
    List<byte[]> shreds = new ArrayList<>();
    var shredder = new Shredder(SIGNER::sign, 7);
    shredder.startSlot(10, 9, new byte[32]);
    shredder.shred(new byte[100], 0, 100, 0, false, dataShredsTo(shreds));
    var firstSet = new BlockRef(10, Hash.of(shredder.lastRoot()));
    shredder.shred(new byte[100], 0, 100, 0, true, dataShredsTo(shreds));
    var block = new Block(new BlockRef(10, Hash.of(shredder.lastRoot())), shreds);
    store(shreds);
    assertFound(block, true, reader.read(block.ref()));
    assertEquals(ABSENT, reader.read(firstSet));
  }

  @Test
  void aSlotBeforeAFinalizedBlockDoesNotYieldThatBlock() throws IOException {
    store(WINNER.shreds());
    finalizeBlock(WINNER);
    assertEquals(ABSENT, reader.read(9));
    assertEquals(0, reader.blockReads());
  }

  @Test
  void aMissingBlockThatIsNotFinalizedIsNoDamage() throws IOException {
    ledger.suspects().fetching(Set.of());
    store(WINNER.shreds());
    assertEquals(ABSENT, reader.read(LOSER.ref()));
    finalizeBlock(WINNER);
    assertEquals(ABSENT, reader.read(LOSER.ref()));
    assertEquals(OptionalLong.empty(), ledger.suspects().last());
  }

  @Test
  void aDamagedBlockIsReportedAndAwaitedWithoutFurtherReads() throws IOException {
    damage();
    assertEquals(REPAIRING, reader.read(WINNER.ref()));
    assertEquals(OptionalLong.of(10), ledger.suspects().last());
    assertEquals(REPAIRING, reader.read(10));
    assertEquals(1, reader.blockReads());

    store(WINNER.shreds().subList(0, 40));
    assertEquals(REPAIRING, reader.read(WINNER.ref()));
    assertEquals(REPAIRING, reader.read(WINNER.ref()));
    assertEquals(2, reader.blockReads());

    store(WINNER.shreds());
    assertFound(WINNER, true, reader.read(WINNER.ref()));
  }

  @Test
  void aDamagedBlockIsAbsentWithoutRepair() throws IOException {
    store(LOSER.shreds());
    finalizeBlock(WINNER);
    assertEquals(ABSENT, reader.read(WINNER.ref()));
  }

  @Test
  void aFailedRepairIsRequestedAgainOnlyAfterAnInterval() throws IOException {
    damage();
    assertEquals(REPAIRING, reader.read(WINNER.ref()));
    abandonRepair();
    nowNs += ChainReader.REPAIR_INTERVAL_NS - 1;
    assertEquals(ABSENT, reader.read(WINNER.ref()));
    assertEquals(OptionalLong.empty(), ledger.suspects().last());
    nowNs++;
    assertEquals(REPAIRING, reader.read(WINNER.ref()));
  }

  @Test
  void theWaitEndsWhenRepairGivesUp() throws IOException {
    damage();
    assertEquals(REPAIRING, reader.read(WINNER.ref()));
    abandonRepair();
    assertEquals(ABSENT, reader.read(WINNER.ref()));
  }

  @Test
  void theWaitForRepairTimesOut() throws IOException {
    damage();
    assertEquals(REPAIRING, reader.read(WINNER.ref()));
    nowNs += ChainReader.REPAIR_TIMEOUT_NS - 1;
    assertEquals(REPAIRING, reader.read(WINNER.ref()));
    nowNs++;
    assertEquals(ABSENT, reader.read(WINNER.ref()));
  }

  @Test
  void aReadErrorIsNeitherAbsenceNorDamage() throws IOException {
    store(WINNER.shreds());
    finalizeBlock(WINNER);
    disk.inject(
        (_, _) -> {
          throw new IOException("Too many open files");
        });
    assertThrows(IOException.class, () -> reader.read(WINNER.ref()));
    assertThrows(IOException.class, () -> reader.read(10));
    assertEquals(OptionalLong.empty(), ledger.suspects().last());
    disk.inject(FaultyFileSystem.Fault.NONE);
    assertFound(WINNER, true, reader.read(WINNER.ref()));
  }

  @Test
  void anIncompleteSlotIsSkippedUntilItChanges() throws IOException {
    store(WINNER.shreds().subList(0, 40));
    store(block(11, "next").shreds());
    assertEquals(OptionalLong.of(10), reader.nextStoredSlot(3));
    assertEquals(ABSENT, reader.read(10));
    assertEquals(ABSENT, reader.read(10));
    assertEquals(1, reader.blockReads());
    assertEquals(OptionalLong.of(11), reader.nextStoredSlot(3));
    assertEquals(OptionalLong.empty(), reader.nextStoredSlot(12));

    store(WINNER.shreds());
    assertEquals(OptionalLong.of(10), reader.nextStoredSlot(3));
    assertFound(WINNER, false, reader.read(10));
  }
}
