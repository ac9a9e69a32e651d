package org.vexor.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.solana.entry.EntryChain;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.testkit.fs.FaultyFileSystem;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shredder.BlockShredder;
import org.vexor.turbine.shredder.ShredOutput;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.ShredStore;
import org.vexor.turbine.store.StoreOptions;
import org.vexor.turbine.store.StoreRecorder;

/// Traces list a transaction as `T` and its slot, the end of a block as `E`, and a gap as `G`.
final class ChainFollowerTest {
  private record Block(ChainEntry.Block entry, List<byte[]> shreds) {}

  private static final Keypair KEY = Keypair.fromSeed(new byte[32]);
  private static final Transaction TRANSFER =
      Transaction.sign(
          new MessageBuilder(KEY.publicKey())
              .add(SystemProgram.transfer(KEY.publicKey(), KEY.publicKey(), 1))
              .buildLegacy(Hash.ZERO),
          List.of(TransactionSigner.of(KEY)));

  private final FaultyFileSystem disk = new FaultyFileSystem();
  private final List<String> events = new ArrayList<>();
  private long nowNs = 7_000_000_000_000L;
  private long clusterSlot;
  private boolean isCancelled;
  private Runnable onTransaction = () -> {};
  private ShredStore store;
  private StoreRecorder recorder;

  /// A block with one transaction that an `UpdateParent` marker discards, and `count` after it.
  private static Block block(long slot, long parent, int count) {
    List<byte[]> shreds = new ArrayList<>();
    ShredOutput output =
        (bytes, offset, length) -> {
          if (length == ShredLayout.DATA_SHRED_BYTES) {
            shreds.add(Arrays.copyOfRange(bytes, offset, offset + length));
          }
        };
    var shredder = new BlockShredder(new Ed25519Signer(KEY)::sign, 7);
    var chain = new EntryChain(Hash.ZERO);
    shredder.begin(slot, new BlockComponent.Header(slot - 1, Hash.ZERO), new byte[32], output);
    shredder.entries(List.of(chain.record(1, List.of(TRANSFER))), output);
    shredder.update(new BlockComponent.UpdateParent(parent, Hash.ZERO), output);
    if (count > 0) {
      shredder.entries(List.of(chain.record(1, Collections.nCopies(count, TRANSFER))), output);
    }
    Hash id = shredder.end(new BlockComponent.Footer(Hash.ZERO, 1, "v"), chain.tick(1), output);
    return new Block(new ChainEntry.Block(new BlockRef(slot, id), parent), shreds);
  }

  @BeforeEach
  void open(@TempDir Path directory) throws IOException {
    store = ShredStore.open(disk.wrap(directory), StoreOptions.ofBytes(1 << 30));
    recorder = new StoreRecorder(store, () -> nowNs, () -> 1);
  }

  @AfterEach
  void close() {
    disk.inject(FaultyFileSystem.Fault.NONE);
    recorder.onClose();
  }

  private void store(Block block) throws IOException {
    for (byte[] shred : block.shreds()) {
      store.append(1, shred, 0, shred.length);
    }
    store.commit();
  }

  private ChainEntry record(ChainEntry entry) {
    recorder.finalized(entry);
    recorder.doWork();
    return entry;
  }

  private ChainEntry storeAndRecord(Block block) throws IOException {
    store(block);
    return record(block.entry());
  }

  private ChainFollower follower(long firstSlot) {
    return new ChainFollower(
        store.content(),
        firstSlot,
        new ChainFollower.Consumers(
            (_, slot) -> {
              events.add("T" + slot);
              onTransaction.run();
            },
            slot -> events.add("E" + slot),
            gap -> events.add("G" + gap.firstSlot() + "-" + gap.lastSlot()),
            () -> isCancelled),
        () -> clusterSlot,
        () -> nowNs);
  }

  /// Delivers everything that is due, and returns its trace.
  private String drain(ChainFollower follower) {
    events.clear();
    while (follower.deliverNext() > 0) {}
    return String.join(" ", events);
  }

  private void failReads() {
    disk.inject(
        (_, _) -> {
          throw new IOException("Input/output error");
        });
  }

  @Test
  void deliversDataOrAGapFromExactlyTheNamedSlot() throws IOException {
    storeAndRecord(block(10, 9, 2));
    record(new ChainEntry.Gap(11, 14, ChainEntry.Reason.UNAVAILABLE));
    storeAndRecord(block(17, 14, 0));
    assertEquals("G0-9 T10 T10 E10 G11-14 E17", drain(follower(0)));
    assertEquals("T10 T10 E10 G11-14 E17", drain(follower(10)));
    assertEquals("G13-14 E17", drain(follower(13)));
    assertEquals("E17", drain(follower(16)));
    assertEquals("", drain(follower(18)));
  }

  @Test
  void withoutASlotItBeginsWithTheFirstBlockOfThisRun() throws IOException {
    storeAndRecord(block(10, 9, 1));
    var follower = follower(-1);
    assertEquals("", drain(follower));
    follower.onFinalized(storeAndRecord(block(11, 10, 1)));
    follower.onFinalized(storeAndRecord(block(12, 11, 1)));
    assertEquals("T11 E11 T12 E12", drain(follower));
  }

  @Test
  void withoutASlotItIgnoresAChainThatIsAheadOfThisRun() throws IOException {
    storeAndRecord(block(10, 9, 1));
    storeAndRecord(block(11, 10, 1));
    var follower = follower(-1);
    follower.onFinalized(block(10, 9, 2).entry());
    assertEquals("", drain(follower));
  }

  @Test
  void waitsForTheRepairOfADamagedBlock() throws IOException {
    store.content().suspects().fetching(Set.of());
    store(block(10, 9, 2));
    record(block(10, 9, 1).entry());
    var follower = follower(10);
    assertEquals("", drain(follower));
    store(block(10, 9, 1));
    assertEquals("T10 E10", drain(follower));
  }

  @Test
  void aDamagedBlockThatIsNotRepairedIsAGap() throws IOException {
    store(block(10, 9, 2));
    record(block(10, 9, 1).entry());
    assertEquals("G10-10", drain(follower(10)));
  }

  @Test
  void adjacentBlocksThatAreNotRepairedAreOneGap() throws IOException {
    store(block(10, 9, 2));
    record(block(10, 9, 1).entry());
    record(block(12, 10, 1).entry());
    storeAndRecord(block(13, 12, 1));
    assertEquals("G10-12 T13 E13", drain(follower(10)));
  }

  @Test
  void aReadErrorIsRetriedUntilATimeout() throws IOException {
    storeAndRecord(block(10, 9, 1));
    var follower = follower(10);
    failReads();
    assertEquals("", drain(follower));
    nowNs += ChainFollower.READ_TIMEOUT_NS - 1;
    assertEquals("", drain(follower));
    disk.inject(FaultyFileSystem.Fault.NONE);
    assertEquals("T10 E10", drain(follower));

    storeAndRecord(block(11, 10, 1));
    failReads();
    nowNs++;
    assertEquals("", drain(follower));
    nowNs += ChainFollower.READ_TIMEOUT_NS;
    assertThrows(UncheckedIOException.class, follower::deliverNext);
  }

  @Test
  void aSlotFarBeyondTheAdvancingClusterFails() throws IOException {
    var stale = follower(1_000);
    var near = follower(500);
    ChainEntry first = storeAndRecord(block(5, 4, 1));
    stale.onFinalized(first);
    near.onFinalized(first);
    clusterSlot = 5;
    assertEquals("", drain(stale) + drain(near));
    nowNs += 3_600_000_000_000L;
    assertEquals("", drain(stale) + drain(near), "a stalled node may only be offline");

    clusterSlot = 30;
    assertEquals("", drain(near));
    String message = assertThrows(IllegalStateException.class, stale::deliverNext).getMessage();
    assertTrue(String.valueOf(message).contains("discard the checkpoint"), message);
  }

  @Test
  void aNodeThatIsBackfillingWaitsForTheNamedSlot() throws IOException {
    var follower = follower(1_000);
    for (long slot = 20; slot < 100; slot += 20) {
      clusterSlot = 1_000 + slot;
      nowNs += 3_600_000_000_000L;
      follower.onFinalized(storeAndRecord(block(slot, slot - 20, 1)));
      assertEquals("", drain(follower));
    }
  }

  @Test
  void aNegativeFirstSlotIsRefused() {
    var service = new FinalizedTransactions((_, _) -> {}, _ -> {});
    assertThrows(IllegalArgumentException.class, () -> service.fromSlot(-1));
  }

  @Test
  void failsAfterTheStoredBlocksIfNoMoreCanBeFinalized() throws IOException {
    var _ = storeAndRecord(block(10, 9, 1));
    ChainFollower follower = follower(10);
    assertEquals(1, follower.deliverNext(() -> Optional.of("Tower")));
    assertEquals(0, follower.deliverNext(Optional::empty));
    var failure =
        assertThrows(
            IllegalStateException.class, () -> follower.deliverNext(() -> Optional.of("Tower")));
    assertEquals("cannot deliver finalized transactions: Tower", failure.getMessage());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void nothingFollowsACancelledTransaction(int transactions) throws IOException {
    storeAndRecord(block(10, 9, transactions));
    record(new ChainEntry.Gap(11, 14, ChainEntry.Reason.UNAVAILABLE));
    onTransaction = () -> isCancelled = true;
    assertEquals("T10", drain(follower(10)));
  }

  @Test
  void anInterruptFailsDeliveryWithoutEndingTheBlock() throws IOException {
    storeAndRecord(block(10, 9, 1));
    onTransaction = Thread.currentThread()::interrupt;
    assertThrows(IllegalStateException.class, () -> drain(follower(10)));
    assertTrue(Thread.interrupted());
    assertEquals(List.of("T10"), events);
  }

  @Test
  void theLedgerIsWrittenWhenClosedOnAnInterruptedThread(@TempDir Path directory)
      throws IOException {
    recorder.onClose();
    open(directory);
    Block block = block(10, 9, 1);
    for (byte[] shred : block.shreds()) {
      store.append(1, shred, 0, shred.length);
    }
    recorder.finalized(block.entry());
    Thread.currentThread().interrupt();
    recorder.onClose();
    assertTrue(Thread.interrupted());
    open(directory);
    assertEquals("T10 E10", drain(follower(10)));
  }

  @Test
  void anInterruptedCommitLosesNoShred() throws IOException {
    storeAndRecord(block(10, 9, 1));
    Block block = block(11, 10, 1);
    Thread.currentThread().interrupt();
    store(block);
    assertTrue(Thread.interrupted());
    record(block.entry());
    assertEquals("T10 E10 T11 E11", drain(follower(10)));
  }
}
