package org.vexor.turbine.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.solana.Hash;
import org.vexor.testkit.fs.FaultyFileSystem;
import org.vexor.turbine.shred.ShredLayout;

/// Tests when a ledger is moved aside, and that no failure during the move loses or mixes data.
final class OtherClusterLedgerTest {
  /// Each block fills a segment.
  private static final StoreOptions OPTIONS =
      new StoreOptions(1 << 30, Duration.ofDays(36_500), 64 << 10);

  private static final List<TestBlock> BLOCKS =
      List.of(TestBlock.of(100, 99, 0), TestBlock.of(101, 100, 0));
  private static final Set<Long> SLOTS = Set.of(100L, 101L);

  /// The hash in `genesis-v1.dat`: the bytes 0 to 31.
  private static final Optional<Hash> GENESIS =
      Optional.of(Hash.fromBase58("1thX6LZfHDZZKUs92febYZhYRcXddmzfzF2NvTkPNE"));

  private static final Optional<Hash> OTHER_GENESIS = Optional.of(Hash.ZERO);

  private final FaultyFileSystem disk = new FaultyFileSystem();
  @TempDir private Path directory;

  private ShredStore open(int version, Optional<Hash> genesis) throws IOException {
    return ShredStore.open(disk.wrap(directory), OPTIONS, OptionalInt.of(version), genesis);
  }

  private void write(Optional<Hash> genesis) throws IOException {
    var recorder = new StoreRecorder(open(7, genesis), () -> 0, () -> 1L << 60);
    BLOCKS.forEach(block -> block.storeFinalized(recorder));
    recorder.unverified(101);
    recorder.onClose();
  }

  private Set<Long> slotsAfterStart(int version, Optional<Hash> genesis) throws IOException {
    try (ShredStore store = open(version, genesis)) {
      return store.content().shredCounts(100, 200).keySet();
    }
  }

  private static void assertWhole(Path ledger) throws IOException {
    StoreContent content = StoreContent.open(ledger);
    assertEquals(SLOTS, content.shredCounts(100, 200).keySet());
    assertEquals(
        BLOCKS.stream().map(TestBlock::entry).toList(), content.finality().between(0, 200));
    assertEquals(101, content.checkpoint().unverifiedSlot());
  }

  private static byte[] sample(String name) throws IOException {
    try (InputStream in = OtherClusterLedgerTest.class.getResourceAsStream(name)) {
      return in.readAllBytes();
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {5, 101, 500})
  void aShredOfAnotherVersionDoesNotMoveTheLedger(long slot) throws IOException {
    write(Optional.empty());
    try (ShredStore store = ShredStore.open(directory, OPTIONS)) {
      byte[] shred = TestBlock.of(slot, slot - 1, 1).shreds().getLast();
      shred[ShredLayout.VERSION_OFFSET] = 9;
      store.append(1L << 60, shred, 0, shred.length);
    }
    assertEquals(SLOTS, slotsAfterStart(7, Optional.empty()));
    assertWhole(directory);
    assertEquals(Set.of(), slotsAfterStart(9, Optional.empty()));
  }

  /// Stores one shred of `version` in each of `count` slots from 1,000 on.
  private void storeShreds(int version, StoreOptions options, int count) throws IOException {
    try (var store = ShredStore.open(disk.wrap(directory), options, OptionalInt.of(version))) {
      for (int i = 0; i < count; i++) {
        byte[] shred = EndlessWriter.shred(1_000 + i, 0);
        shred[ShredLayout.VERSION_OFFSET] = (byte) version;
        shred[ShredLayout.VERSION_OFFSET + 1] = 0;
        store.append(1L << 60, shred, 0, shred.length);
        store.commit();
      }
    }
  }

  private Set<Long> shredSlotsAfterStart(int version) throws IOException {
    try (ShredStore store = open(version, Optional.empty())) {
      return store.content().shredCounts(1_000, 2_000).keySet();
    }
  }

  /// Each digit is the shred version of a start that stores a shred.
  @ParameterizedTest
  @ValueSource(strings = {"8", "88", "878", "8787878", "89", "898", "89798"})
  void everyClusterGetsItsLedgerBack(String starts) throws IOException {
    write(GENESIS);
    Files.writeString(directory.resolve("nats.checkpoint"), "7");
    for (String version : starts.split("", 0)) {
      storeShreds(Integer.parseInt(version), OPTIONS, 1);
      if (!version.equals("7")) {
        Files.writeString(directory.resolve("nats.checkpoint"), version);
      }
    }
    assertEquals(SLOTS, slotsAfterStart(7, GENESIS));
    assertWhole(directory);
    assertEquals("7", Files.readString(directory.resolve("nats.checkpoint")));
    assertEquals(Set.of(1_000L), shredSlotsAfterStart(8));
    assertEquals("8", Files.readString(directory.resolve("nats.checkpoint")));
    assertEquals(starts.contains("9") ? 3 : 2, ShredStore.sizesOf(directory).size());
  }

  @Test
  void theRangeOfUnverifiedSlotsMovesWithTheLedger() throws IOException {
    Path marker = directory.resolve("unverified");
    try (ShredStore store = open(7, GENESIS)) {
      store.markUnverified();
      store.commit();
      assertFalse(Files.exists(marker));
      for (TestBlock block : BLOCKS) {
        byte[] shred = block.shreds().getFirst();
        store.append(1L << 60, shred, 0, shred.length);
      }
    }
    assertEquals(
        "0100000064000000000000006500000000000000",
        HexFormat.of().formatHex(Files.readAllBytes(marker)));
    assertEquals(List.of(), unverifiedAfterStart(8));
    assertEquals(List.of(100L, 101L), unverifiedAfterStart(7));
    Files.write(marker, new byte[0]);
    assertEquals(List.of(99L, 100L, 101L, 102L), unverifiedAfterStart(7));
  }

  @Test
  void slotsBetweenUnverifiedOnesStayVerified() throws IOException {
    var slots = new UnverifiedSlots(directory);
    List.of(7L, 3L, 5L, 4L).forEach(slots::add);
    slots.save();
    var read = new UnverifiedSlots(directory);
    assertEquals(
        List.of(3L, 4L, 5L, 7L), LongStream.range(0, 10).filter(read::contains).boxed().toList());
    assertEquals(4 + 2 * 16, Files.size(directory.resolve("unverified")));

    LongStream.range(5, 1_000).forEach(i -> slots.add(2 * i));
    slots.save();
    assertEquals(4 + 250 * 16, Files.size(directory.resolve("unverified")));
    assertTrue(LongStream.range(5, 1_000).allMatch(i -> slots.contains(2 * i)));
    assertFalse(slots.contains(1_997));
  }

  private List<Long> unverifiedAfterStart(int version) throws IOException {
    try (ShredStore store = open(version, GENESIS)) {
      return List.of(99L, 100L, 101L, 102L).stream().filter(store::mayBeUnverified).toList();
    }
  }

  @Test
  void theSizeLimitOfAMistakenStartDoesNotPurgeTheLedger() throws IOException {
    write(GENESIS);
    storeShreds(8, StoreOptions.ofBytes(32 << 10), 100);
    assertEquals(SLOTS, slotsAfterStart(7, GENESIS));
    assertWhole(directory);
  }

  @Test
  void aTornWriteOfAMistakenStartDoesNotPreventTheRestore() throws IOException {
    write(GENESIS);
    assertEquals(Set.of(), slotsAfterStart(8, Optional.empty()));
    Files.write(new Segment(directory, 1).path(), new byte[100], StandardOpenOption.APPEND);
    assertEquals(SLOTS, slotsAfterStart(7, GENESIS));
    assertWhole(directory);
  }

  @Test
  void aNearlyFullDiskPurgesTheLedgerThatIsSetAside() throws IOException {
    write(GENESIS);
    disk.limitUsableSpace(1 << 10);
    storeShreds(8, StoreOptions.ofBytes(32 << 10), 10);
    assertEquals(Set.of(), slotsAfterStart(7, GENESIS));
  }

  @Test
  void aPartlyPurgedLedgerKeepsTheChainOfItsRemainingBlocks() throws IOException {
    write(GENESIS);
    long bytes = ShredStore.sizeOf(directory);
    storeShreds(8, OPTIONS, 1);
    storeShreds(9, new StoreOptions(bytes, OPTIONS.maxAge(), 4 << 10), 1);
    assertEquals(Set.of(101L), slotsAfterStart(7, GENESIS));
    StoreContent content = StoreContent.open(directory);
    assertEquals(List.of(BLOCKS.getLast().entry()), content.finality().between(0, 200));
    assertEquals(List.of(), content.verify().faults());
  }

  /// Fails each file access of an exchange in turn, and all that follow it, as a crash does.
  @ParameterizedTest
  @ValueSource(ints = {7, 8})
  void aCrashDuringAnExchangeLosesNeitherLedger(int nextVersion) throws IOException {
    Path root = directory;
    int crashes = 0;
    for (boolean hasCrashed = true; hasCrashed; crashes++) {
      directory = root.resolve("ledger-" + crashes);
      write(GENESIS);
      storeShreds(8, OPTIONS, 1);
      var remainingAccesses = new AtomicInteger(crashes);
      disk.inject(
          (operation, _) -> {
            if (operation == FaultyFileSystem.Operation.WRITE
                && remainingAccesses.getAndDecrement() <= 0) {
              throw new IOException("Input/output error");
            }
          });
      try {
        open(7, GENESIS).close();
      } catch (IOException e) {
        assertTrue(remainingAccesses.get() < 0, e::toString);
      }
      disk.inject(FaultyFileSystem.Fault.NONE);
      hasCrashed = remainingAccesses.get() < 0;
      open(nextVersion, Optional.empty()).close();
      assertEquals(SLOTS, slotsAfterStart(7, GENESIS), "crash " + crashes);
      assertWhole(directory);
      assertEquals(Set.of(1_000L), shredSlotsAfterStart(8), "crash " + crashes);
    }
    assertTrue(crashes > 20);
  }

  @Test
  void aRestoredLedgerKeepsItsCheckpoint() throws IOException {
    write(Optional.empty());
    assertEquals(Set.of(), slotsAfterStart(8, Optional.empty()));
    assertEquals(SLOTS, slotsAfterStart(7, Optional.empty()));
    assertWhole(directory);
  }

  @Test
  void anotherGenesisHashMovesTheLedgerUntilTheRightOneReturns() throws IOException {
    write(GENESIS);
    assertArrayEquals(
        sample("genesis-v1.dat"), Files.readAllBytes(directory.resolve("index/genesis")));
    assertEquals(SLOTS, slotsAfterStart(7, Optional.empty()));
    assertEquals(Set.of(), slotsAfterStart(7, OTHER_GENESIS));
    assertEquals(Set.of(), slotsAfterStart(7, OTHER_GENESIS));
    assertEquals(SLOTS, slotsAfterStart(7, GENESIS));
    assertWhole(directory);
    assertEquals(Set.of(), slotsAfterStart(7, OTHER_GENESIS));
  }

  @Test
  void aRunThatStoresNothingRecordsNoGenesisHash() throws IOException {
    write(Optional.empty());
    assertEquals(SLOTS, slotsAfterStart(7, OTHER_GENESIS));
    assertFalse(Files.exists(directory.resolve("index/genesis")));
    assertEquals(SLOTS, slotsAfterStart(7, GENESIS));
  }

  @Test
  void shredsStoredWithoutAGenesisHashAreNotMovedAsideLater() throws IOException {
    write(GENESIS);
    var recorder = new StoreRecorder(open(7, Optional.empty()), () -> 0, () -> 1L << 60);
    TestBlock.of(150, 149, 0).storeFinalized(recorder);
    recorder.onClose();
    assertEquals(Set.of(100L, 101L, 150L), slotsAfterStart(7, OTHER_GENESIS));
  }

  @Test
  void anInterruptedRestoreIsFinishedWithoutAShredVersion() throws IOException {
    write(GENESIS);
    assertEquals(Set.of(), slotsAfterStart(7, OTHER_GENESIS));
    disk.inject(
        (operation, file) -> {
          if (operation == FaultyFileSystem.Operation.WRITE && Segment.sequenceOf(file) == 2) {
            throw new IOException("Input/output error");
          }
        });
    assertThrows(IOException.class, () -> open(7, GENESIS));
    ShredStore.open(directory, OPTIONS).close();
    assertWhole(directory);
  }

  @Test
  void theGenesisHashOfAnotherShredVersionIsIgnored() throws IOException {
    write(Optional.empty());
    new ClusterIdentity(OptionalInt.of(6), OTHER_GENESIS).save(directory);
    assertEquals(SLOTS, slotsAfterStart(7, GENESIS));
  }

  @Test
  void aMarkerOfVersion1MovesTheSegmentsBeforeIt() throws IOException {
    write(Optional.empty());
    Files.write(directory.resolve("index/moving"), sample("moving-v1.dat"));
    assertEquals(Set.of(101L), slotsAfterStart(7, Optional.empty()));
  }

  /// Fails each `stat` of a start in turn. The start must fail, or have the restored ledger.
  @Test
  void aFailedCheckDoesNotSkipTheRestore() throws IOException {
    Path root = directory;
    int failures = 0;
    for (boolean hasFailed = true; hasFailed; failures++) {
      directory = root.resolve("ledger-" + failures);
      write(GENESIS);
      assertEquals(Set.of(), slotsAfterStart(7, OTHER_GENESIS));
      var remainingChecks = new AtomicInteger(failures);
      disk.injectIntoStat(failAfter(remainingChecks));
      try {
        assertEquals(SLOTS, slotsAfterStart(7, GENESIS), "check " + failures);
      } catch (IOException _) {
        assertEquals(SLOTS, slotsAfterStart(7, GENESIS), "the start after check " + failures);
      }
      disk.injectIntoStat(FaultyFileSystem.Fault.NONE);
      hasFailed = remainingChecks.get() < 0;
      assertWhole(directory);
    }
    assertTrue(failures > 5);
  }

  private static FaultyFileSystem.Fault failAfter(AtomicInteger remainingAccesses) {
    return (_, _) -> {
      if (remainingAccesses.getAndDecrement() == 0) {
        throw new IOException("Input/output error");
      }
    };
  }

  /// Fails each file access of a move in turn. The move is then retried, or left to the next start.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anInterruptedMoveIsFinished(boolean isRetried) throws IOException {
    Path root = directory;
    int failures = 0;
    for (boolean hasFailed = true; hasFailed; failures++) {
      directory = root.resolve("ledger-" + failures);
      write(GENESIS);
      var remainingAccesses = new AtomicInteger(failures);
      try (ShredStore store = open(7, GENESIS)) {
        disk.inject(failAfter(remainingAccesses));
        try {
          store.moveAside("is another cluster's");
        } catch (IOException _) {
          if (isRetried) {
            store.moveAside("is another cluster's");
          }
        }
        disk.inject(FaultyFileSystem.Fault.NONE);
        hasFailed = remainingAccesses.get() < 0;
      }
      if (!isRetried) {
        ShredStore.open(disk.wrap(directory), OPTIONS).close();
      }
      StoreContent content = StoreContent.open(directory);
      if (isRetried || content.finality().last().isEmpty()) {
        assertEquals(Set.of(), content.shredCounts(0, 200).keySet());
        assertWhole(directory.resolve(OtherClusterLedger.DIRECTORY_NAME));
      } else {
        assertWhole(directory); // the move failed before it changed the ledger
      }
    }
    assertTrue(failures > 5);
  }
}
