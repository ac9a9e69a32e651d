package org.vexor.runtime.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.entry.EntryBatches;
import org.vexor.solana.entry.EntryChain;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.transaction.AccountMeta;
import org.vexor.solana.transaction.AddressTable;
import org.vexor.solana.transaction.Instruction;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.Octets;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionRefusal;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.solana.transaction.WellKnownPrograms;

/// Tests resolving, fetching and caching address lookup tables.
final class LookupTableResolverTest {
  // The instruction discriminators of the address lookup table program.
  private static final int CREATE = 0;
  private static final int EXTEND = 2;
  private static final int CLOSE = 4;

  private static final Keypair PAYER = Keypair.fromSeed(new byte[32]);
  private static final Pubkey TABLE = key(1);
  private static final Pubkey RECIPIENT = key(3);
  private static final AddressTable TABLE_CONTENT =
      new AddressTable(TABLE, List.of(key(2), RECIPIENT));

  private static Pubkey key(int number) {
    byte[] bytes = new byte[Pubkey.LENGTH];
    bytes[0] = (byte) number;
    return Pubkey.of(bytes);
  }

  private static Transaction sign(MessageBuilder message) {
    return Transaction.sign(
        message.addLookupTable(TABLE_CONTENT).buildV0(Hash.ZERO),
        List.of(TransactionSigner.of(PAYER)));
  }

  /// Builds a transfer to [#RECIPIENT], whose address is loaded from the lookup table.
  private static TransactionView transfer() {
    byte[] bytes =
        sign(new MessageBuilder(PAYER.publicKey())
                .add(SystemProgram.transfer(PAYER.publicKey(), RECIPIENT, 1)))
            .toByteArray();
    var view = new TransactionView();
    assertEquals(TransactionRefusal.NONE, view.parse(bytes, 0, bytes.length));
    assertEquals(1, view.lookupCount());
    return view;
  }

  /// Builds an instruction of the lookup table program for [#TABLE].
  ///
  /// @param discriminator [#CREATE], [#EXTEND] or [#CLOSE]
  /// @param added the addresses that an extend instruction appends
  private static Instruction tableInstruction(int discriminator, Pubkey... added) {
    ByteBuffer data = ByteBuffer.allocate(12 + 32 * added.length).order(ByteOrder.LITTLE_ENDIAN);
    data.putInt(discriminator).putLong(added.length);
    for (Pubkey key : added) {
      data.put(key.bytes());
    }
    return new Instruction(
        WellKnownPrograms.ADDRESS_LOOKUP_TABLE,
        List.of(AccountMeta.writable(TABLE)),
        Octets.of(data.array()));
  }

  /// Passes `tables` an entry batch that has one transaction with these instructions.
  private static void deliverBatch(
      LookupTableResolver tables, long slot, Instruction... instructions) {
    var message = new MessageBuilder(PAYER.publicKey());
    for (Instruction tableInstruction : instructions) {
      message.add(tableInstruction);
    }
    byte[] batch =
        EntryBatches.serialize(
            List.of(new EntryChain(Hash.ZERO).record(1, List.of(sign(message)))));
    tables.onBatch(slot, batch);
  }

  @Test
  void takesNoAddressesFromBlocksBecauseAnExtensionMayHaveFailed() {
    var tables = new LookupTableResolver(Optional.empty(), System::nanoTime);
    deliverBatch(tables, 5, tableInstruction(CREATE));
    deliverBatch(tables, 5, tableInstruction(EXTEND, key(8), key(9)));
    deliverBatch(tables, 5, tableInstruction(EXTEND, key(2), RECIPIENT));
    tables.onCompleted(5);
    var accounts = new TransactionAccounts();
    assertEquals(Resolution.ABSENT, tables.resolve(transfer(), 6, true, accounts));
    assertFalse(accounts.contains(key(9).bytes(), 0));
  }

  @Test
  void anExtensionInACompleteBlockAllowsANewFetchAtOnce() {
    var tables =
        new LookupTableResolver(
            Optional.of((_, _, _) -> new ClusterRpc.Tables(4, List.of())), 1 << 20, () -> 0);
    for (int commitment = 0; commitment < 2; commitment++) {
      assertTrue(tables.isPending(transfer(), 6, false));
      tables.fetch();
    }
    deliverBatch(tables, 5, tableInstruction(EXTEND, key(2), RECIPIENT));
    assertTrue(tables.isPending(transfer(), 6, false));
    assertEquals("0", String.valueOf(tables.status().getFirst().metrics().get("fetches_pending")));
    tables.onCompleted(5);
    assertTrue(tables.isPending(transfer(), 6, false));
    assertEquals("1", String.valueOf(tables.status().getFirst().metrics().get("fetches_pending")));
  }

  @Test
  void fetchesTablesAtTheirFirstUse() throws Exception {
    try (var tables =
        fetchingFrom(
            (keys, _, _) ->
                new ClusterRpc.Tables(
                    0, keys.equals(List.of(TABLE)) ? List.of(TABLE_CONTENT) : List.of()))) {
      assertFalse(resolvesRecipient(tables));
      tables.fetch();
      assertTrue(resolvesRecipient(tables));
      deliverBatch(tables, 5, tableInstruction(EXTEND, key(9)), tableInstruction(CLOSE));
      tables.onCompleted(5);
      assertTrue(
          resolvesRecipient(tables),
          "the table must stay cached, because the close may have failed");
      Map<String, Number> metrics = tables.status().getFirst().metrics();
      assertEquals(2L, metrics.get("resolved"));
      assertNotEquals(0L, metrics.get("unresolved"));
    }
  }

  @Test
  void aTableStaysPendingWhileTheRpcNodeLags() {
    var clock = new AtomicLong();
    var rpcSlot = new AtomicLong(90);
    var tables =
        new LookupTableResolver(
            Optional.of(
                (_, minSlot, _) -> {
                  if (rpcSlot.get() < minSlot) {
                    throw new IOException("behind");
                  }
                  return new ClusterRpc.Tables(rpcSlot.get(), List.of());
                }),
            1 << 20,
            clock::get);
    for (int second = 0; second < 20; second++) {
      assertTrue(tables.isPending(transfer(), 100, false));
      tables.fetch();
      clock.addAndGet(TimeUnit.SECONDS.toNanos(1));
      tables.onCompleted(100);
      tables.sampleHealth();
    }
    assertEquals(ComponentStatus.State.DEGRADED, tables.status().getFirst().state());
    assertFalse(tables.isPending(transfer(), 90, false));
    rpcSlot.set(100);
    tables.fetch();
    assertFalse(tables.isPending(transfer(), 100, false));
    assertTrue(tables.isPending(transfer(), 101, false));
    var accounts = new TransactionAccounts();
    assertEquals(Resolution.ABSENT, tables.resolve(transfer(), 100, false, accounts));
    assertEquals(Resolution.PENDING, tables.resolve(transfer(), 101, false, accounts));
  }

  @Test
  void addressesFromASkippedBlockAreNeitherKeptNorUsedForFinalizedBlocks() {
    var clock = new AtomicLong();
    var finalized = new AtomicReference<>(new ClusterRpc.Tables(90, List.of()));
    var skipped =
        new ClusterRpc.Tables(100, List.of(new AddressTable(TABLE, List.of(RECIPIENT, key(2)))));
    var tables =
        new LookupTableResolver(
            Optional.of(
                (_, _, commitment) ->
                    commitment.equals("finalized")
                        ? Objects.requireNonNull(finalized.get())
                        : skipped),
            1 << 20,
            clock::get);
    var accounts = new TransactionAccounts();
    while (tables.resolve(transfer(), 100, false, accounts) == Resolution.PENDING) {
      tables.fetch();
    }
    assertFalse(accounts.contains(RECIPIENT.bytes(), 0));
    assertEquals(Resolution.PENDING, tables.resolve(transfer(), 100, true, accounts));
    assertEquals(Map.of(), tables.snapshot());

    finalized.set(new ClusterRpc.Tables(110, List.of(TABLE_CONTENT)));
    clock.set(TimeUnit.SECONDS.toNanos(30));
    assertFalse(resolvesRecipient(tables));
    tables.fetch();
    assertTrue(resolvesRecipient(tables));
    assertEquals(Resolution.RESOLVED, tables.resolve(transfer(), 100, true, accounts));
  }

  @Test
  void parsesOnlyTableAccounts() {
    // A table account has 56 bytes of metadata, starting with the type 1, and then the addresses.
    byte[] data = new byte[56 + 64];
    data[0] = 1;
    System.arraycopy(key(2).bytes(), 0, data, 56, 32);
    System.arraycopy(RECIPIENT.bytes(), 0, data, 88, 32);
    assertEquals(Optional.of(TABLE_CONTENT), AddressTable.ofAccount(TABLE, data));
    assertEquals(Optional.empty(), AddressTable.ofAccount(TABLE, new byte[56]));
    assertEquals(Optional.empty(), AddressTable.ofAccount(TABLE, new byte[9]));
  }

  @Test
  void evictsTheLeastRecentlyUsedTableAtTheSizeLimit() {
    var cache = new TableCache(2L * (64 + TableCache.OVERHEAD_BYTES), _ -> {});
    cache.put(key(1), new byte[64]);
    cache.put(key(2), new byte[32]);
    cache.put(key(2), new byte[64]);
    assertNotNull(cache.get(key(1)));
    cache.put(key(3), new byte[32]);
    assertNull(cache.get(key(2)));
    assertEquals(1, cache.evictions());
    assertEquals(96 + 2 * TableCache.OVERHEAD_BYTES, cache.bytes());
  }

  private static boolean resolvesRecipient(LookupTableResolver tables) {
    var accounts = new TransactionAccounts();
    tables.resolve(transfer(), 0, false, accounts);
    return accounts.contains(RECIPIENT.bytes(), 0);
  }

  @Test
  void loadsSavedTablesOnlyIfIntactAndFromTheSameCluster(@TempDir Path directory)
      throws IOException {
    var saved = fetchingFrom((_, _, _) -> new ClusterRpc.Tables(10, List.of(TABLE_CONTENT)));
    assertFalse(resolvesRecipient(saved));
    saved.fetch();
    new TableFile(directory, 1, saved).save();
    Path file = directory.resolve("lookup-tables.cache");
    byte[] intact = Files.readAllBytes(file);
    byte[] damaged = intact.clone();
    damaged[60] ^= 1;
    var tables = new LookupTableResolver(Optional.empty(), System::nanoTime);
    new TableFile(directory, 2, tables).load();
    Files.write(file, damaged);
    assertThrows(IOException.class, new TableFile(directory, 1, tables)::load);
    assertFalse(resolvesRecipient(tables));
    Files.write(file, intact);
    new TableFile(directory, 1, tables).load();
    assertTrue(resolvesRecipient(tables));
  }

  static LookupTableResolver fetchingFrom(LookupTableResolver.Source source) {
    return new LookupTableResolver(Optional.of(source), System::nanoTime);
  }
}
