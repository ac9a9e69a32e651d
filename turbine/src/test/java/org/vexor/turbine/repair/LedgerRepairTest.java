package org.vexor.turbine.repair;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PortOptions;
import org.vexor.packet.memory.Impairment;
import org.vexor.packet.memory.MemoryNetwork;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Ed25519Verifier;
import org.vexor.testkit.fs.FaultyFileSystem;
import org.vexor.turbine.entries.StoredEntries;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.ShredStore;
import org.vexor.turbine.store.StoreContent;
import org.vexor.turbine.store.StoreOptions;
import org.vexor.turbine.store.StoreRecorder;
import org.vexor.turbine.store.SuspectSlots;

final class LedgerRepairTest {
  /// With these options three blocks fill a segment file, so segment 2 holds slots 103 to 105.
  private static final StoreOptions OPTIONS =
      new StoreOptions(1 << 30, Duration.ofDays(36_500), 300 << 10);

  private static final Map<Long, List<byte[]>> BLOCKS =
      RepairNode.blocks(RepairNode.key(7), 100, 11);

  @TempDir private Path directory;
  @TempDir private Path peerDirectory;
  private long nowNs;
  private int stallSeconds;
  private boolean dropsWrites;
  private final MemoryNetwork network = new MemoryNetwork(3, () -> nowNs);
  private final RepairQueues repairQueues = new RepairQueues();
  private RepairNode peer;
  private RepairClient client;

  @BeforeEach
  void writeLedger() throws IOException {
    peer = new RepairNode(network, 1, peerDirectory, () -> nowNs);
    var recorder = new StoreRecorder(ShredStore.open(directory, OPTIONS), () -> nowNs, () -> 1);
    for (var block : BLOCKS.entrySet()) {
      var stored = new StoredBlock(block.getKey());
      for (byte[] shred : block.getValue()) {
        if (ShredLayout.isData(shred[ShredLayout.VARIANT_OFFSET] & 0xff)) {
          stored.add(shred);
          recorder.accept(shred, 0, shred.length);
        }
      }
      var ref = new BlockRef(block.getKey(), stored.identity().orElseThrow().block().id());
      recorder.finalized(new ChainEntry.Block(ref, block.getKey() - 1));
      recorder.doWork();
    }
    recorder.onClose();
    client =
        new RepairClient(
            new RepairClient.Wiring(
                network.engine(EngineOptions.DEFAULT),
                PortOptions.bind(Endpoint.parse("10.0.0.2:9010")),
                new Ed25519Signer(RepairNode.key(9)),
                new Ed25519Verifier(),
                repairQueues,
                () -> List.of(peer.asPeer(1)),
                () -> nowNs,
                () -> RepairNode.START_MS + nowNs / 1_000_000,
                new Random(1),
                List::of));
    network.impair(Impairment.NONE.withLoss(0.05).withDelay(1_000_000, 30_000_000));
  }

  @AfterEach
  void close() throws IOException {
    client.onClose();
    peer.close();
  }

  private Path segment(int number) {
    return directory.resolve("segment-%016d.shreds".formatted(number));
  }

  private static void zeroPage(Path file, long offset) throws IOException {
    try (var out = new RandomAccessFile(file.toFile(), "rw")) {
      out.seek(offset);
      out.write(new byte[4_096]);
    }
  }

  /// Opens the ledger and runs its repair for a simulated time.
  ///
  /// @param peerHasBlocks whether the repair peer has the blocks to serve
  private LedgerRepair runNode(int seconds, boolean peerHasBlocks) throws IOException {
    if (peerHasBlocks) {
      for (List<byte[]> shreds : BLOCKS.values()) {
        peer.store(shreds);
      }
    }
    ShredStore store = ShredStore.open(directory, OPTIONS);
    var _ = store.rebuildFinality(block -> LedgerRepair.parentOf(store.content(), block));
    var recorder = new StoreRecorder(store, () -> nowNs, () -> 1);
    var repair =
        new LedgerRepair(
            store.content(),
            dropsWrites ? ShredSink.NONE : recorder,
            recorder::keepsUp,
            Optional.of(repairQueues),
            () -> nowNs);
    for (int step = 0; step < seconds * 200; step++) {
      nowNs += 5_000_000;
      repair.doWork();
      client.doWork();
      peer.server.doWork();
      if (step >= stallSeconds * 200) {
        recorder.doWork();
      }
    }
    recorder.onClose();
    return repair;
  }

  private StoreContent.Check verify() throws IOException {
    return StoreContent.open(directory).verify();
  }

  @Test
  void aLostPageIsReportedUntilTheBlockIsFetchedAgain() throws IOException {
    assertEquals(List.of(), verify().faults());
    zeroPage(segment(2), 8_192);
    assertEquals(List.of(103L), verify().damagedSlots());
    assertEquals(1, runNode(20, true).repaired());
    assertEquals(List.of(), verify().faults());
  }

  @Test
  void aDeletedSegmentIsFoundAndRepaired() throws IOException {
    Files.delete(segment(2));
    assertEquals(List.of(103L, 104L, 105L), verify().damagedSlots());
    assertEquals(3, runNode(20, true).repaired());
    assertEquals(List.of(), verify().faults());
  }

  @Test
  void repairOutlastsAStallOfTheDisk() throws IOException {
    Files.delete(segment(2));
    stallSeconds = 100;
    LedgerRepair repair = runNode(120, true);
    assertEquals(3, repair.repaired());
    assertEquals(0, repair.lost());
  }

  @Test
  void aBlockThatIsNeverWrittenIsGivenUp() throws IOException {
    zeroPage(segment(2), 8_192);
    dropsWrites = true;
    LedgerRepair repair = runNode(50, true);
    assertEquals(0, repair.repaired());
    assertEquals(1, repair.lost());
    assertEquals(List.of(), repairQueues.damagedBlocks());
  }

  @Test
  void aBlockThatNoPeerServesIsCountedAndStaysAFault() throws IOException {
    zeroPage(segment(2), 8_192);
    assertEquals(1, runNode(62, false).lost());
    assertEquals(List.of(103L), verify().damagedSlots());
  }

  @Test
  void isBeingRepairedOnlyWhileARepairIsInProgress() throws IOException {
    zeroPage(segment(2), 8_192);
    StoreContent content = StoreContent.open(directory);
    var _ = content.currentShreds(103);
    assertFalse(content.isBeingRepaired(103), "nothing repairs this store");
    var repair =
        new LedgerRepair(
            content, ShredSink.NONE, () -> true, Optional.of(repairQueues), () -> nowNs);
    for (int second = 0; second <= 60; second++, nowNs += 1_000_000_000) {
      assertTrue(content.isBeingRepaired(103));
      repair.doWork();
    }
    assertFalse(content.isBeingRepaired(103));
  }

  @Test
  void aSetWithTwoSignaturesOfOneRootIsOneSet(@TempDir Path otherDirectory) throws IOException {
    try (ShredStore store = ShredStore.open(otherDirectory, OPTIONS)) {
      for (long slot : List.of(100L, 101L)) {
        List<byte[]> shreds = BLOCKS.getOrDefault(slot, List.of());
        for (int i = 0; i < shreds.size(); i++) {
          byte[] shred = shreds.get(i).clone();
          if (i == 5) {
            shred[ShredLayout.SIGNATURE_OFFSET] ^= 1;
            shred[ShredLayout.DATA_HEADER_BYTES] ^=
                (byte) (slot - 100); // in slot 101, this changes the Merkle root too
          }
          store.append(1, shred, 0, shred.length);
        }
      }
      store.commit();
      assertEquals(96, StoredEntries.shreds(store.content(), 100).size());
      assertEquals(List.of(), StoredEntries.shreds(store.content(), 101));
    }
  }

  @Test
  void readsAndOtherProcessesReportSuspects() throws IOException {
    zeroPage(segment(2), 8_192);
    StoreContent content = StoreContent.open(directory);
    var _ = content.currentShreds(104);
    assertTrue(content.suspects().last().isEmpty());
    var _ = content.currentShreds(103);
    assertEquals(103, content.suspects().last().orElseThrow());
    SuspectSlots.request(directory, List.of(107L));
    content.suspects().takeRequest(directory);
    assertEquals(107, content.suspects().last().orElseThrow());
  }

  private BlockRef finalizedBlock(long slot) throws IOException {
    return ((ChainEntry.Block) StoreContent.open(directory).finality().read(slot).orElseThrow())
        .block();
  }

  @Test
  void aBlockWithAnotherIdIsFoundAndReplaced() throws IOException {
    Files.delete(segment(2));
    try (ShredStore store = ShredStore.open(directory, OPTIONS)) {
      for (List<byte[]> loser : RepairNode.blocks(RepairNode.key(7), 103, 3).values()) {
        for (byte[] shred : loser) {
          store.append(1, shred, 0, shred.length);
        }
      }
    }
    assertEquals(List.of(103L, 104L, 105L), verify().damagedSlots());

    assertEquals(3, runNode(20, true).repaired());
    assertEquals(List.of(), verify().faults());
  }

  @Test
  void aReadErrorIsRetriedBeforeTheBlockCountsAsLost() throws IOException {
    var disk = new FaultyFileSystem();
    StoreContent content = StoreContent.open(disk.wrap(directory));
    var repair =
        new LedgerRepair(
            content, ShredSink.NONE, () -> true, Optional.of(repairQueues), () -> nowNs);
    disk.inject(
        (_, file) -> {
          if (file.toString().endsWith(".shreds")) {
            throw new IOException("Too many open files");
          }
        });
    content.reportDamaged(103);
    for (int second = 0; second <= 30; second++, nowNs += 1_000_000_000) {
      assertTrue(content.isBeingRepaired(103));
      assertEquals(0, repair.lost());
      repair.doWork();
    }
    assertEquals(1, repair.lost());
  }

  @Test
  void aMissingBlockThatIsStoredIsSuppliedOnce() throws IOException {
    var repair =
        new LedgerRepair(
            StoreContent.open(directory),
            ShredSink.NONE,
            () -> true,
            Optional.of(repairQueues),
            () -> nowNs);
    repair.supplyIfStored(List.of(new BlockRef(109, Hash.ZERO), finalizedBlock(110)));
    repair.doWork();
    nowNs += 1_000_000_000;
    repair.doWork();

    assertEquals(finalizedBlock(110), Objects.requireNonNull(repairQueues.nextBlock()).block());
    assertNull(repairQueues.nextBlock());
  }

  @Test
  void aCorruptFinalityRecordIsRebuiltWithoutPeers() throws IOException {
    Path log = directory.resolve("finalized.log");
    byte[] intact = Files.readAllBytes(log);
    byte[] corrupt = intact.clone();
    // Flip a bit in the fifth record. The header has 16 bytes, and each record 56.
    corrupt[16 + 4 * 56 + 30] ^= 1;
    Files.write(log, corrupt);
    assertFalse(verify().faults().isEmpty());
    var _ = runNode(0, false);
    assertArrayEquals(intact, Files.readAllBytes(log));
  }
}
