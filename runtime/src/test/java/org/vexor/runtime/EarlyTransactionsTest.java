package org.vexor.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.vexor.runtime.EarlyTransactions.Gap;
import org.vexor.runtime.EarlyTransactions.Retraction;
import org.vexor.runtime.filter.InstructionFilter;
import org.vexor.runtime.filter.TransactionFilter;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.solana.entry.EntryChain;
import org.vexor.solana.transaction.AddressTable;
import org.vexor.solana.transaction.ComputeBudgetProgram;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.solana.transaction.WellKnownPrograms;
import org.vexor.testkit.Await;
import org.vexor.testkit.rpc.StubRpc;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shredder.BlockShredder;
import org.vexor.turbine.shredder.ShredOutput;
import org.vexor.turbine.source.ShredSource;

/// Feeds shreds to a node with [EarlyTransactions]. A transfer is identified by its amount.
@Timeout(120)
final class EarlyTransactionsTest {
  private static final Keypair LEADER = Keypair.generate();
  private static final TransactionSigner WALLET = TransactionSigner.of(Keypair.generate());
  private static final TransactionSigner STRANGER = TransactionSigner.of(Keypair.generate());
  private static final Pubkey RECIPIENT = Keypair.generate().publicKey();
  private static final AddressTable TABLE =
      new AddressTable(Keypair.generate().publicKey(), List.of(RECIPIENT));
  private static final TransactionFilter.Builder TRANSFERS_OF_WALLET =
      transfers().signerInclude(List.of(WALLET.pubkey()));

  private record Seen(long slot, long lamports, Optional<Pubkey> to, int firstShred) {}

  private final StubRpc rpc = new StubRpc(LEADER.publicKey().toString());
  private final ShredSource source = new ShredSource("test", false);
  private final BlockShredder shredder = new BlockShredder(new Ed25519Signer(LEADER)::sign, 7);
  private final EntryChain chain = new EntryChain(Hash.ZERO);
  private final List<byte[]> shreds = new ArrayList<>();
  private final BlockingQueue<Object> events = new LinkedBlockingQueue<>();
  private final Set<Long> finishedSlots = ConcurrentHashMap.newKeySet();
  private final AtomicLong skippedNs = new AtomicLong();
  private final CompletableFuture<Void> release = new CompletableFuture<>();
  private final ShredOutput output =
      (bytes, offset, length) -> {
        if (length == ShredLayout.DATA_SHRED_BYTES) {
          shreds.add(Arrays.copyOfRange(bytes, offset, offset + length));
        }
      };
  private Consumer<EarlyTransaction> afterEach = _ -> {};
  private Optional<VexorNode> node = Optional.empty();

  EarlyTransactionsTest() throws IOException {}

  @AfterEach
  void close() {
    release.complete(null);
    node.ifPresent(VexorNode::close);
    rpc.close();
  }

  private static TransactionFilter.Builder transfers() {
    return TransactionFilter.builder()
        .instruction(InstructionFilter.of(WellKnownPrograms.SYSTEM).withBytes(0, new byte[] {2}));
  }

  private void start(TransactionFilter.Builder filter, boolean hasRpc) throws Exception {
    NodeConfig.Builder config =
        VexorNodeTest.config()
            .service(new EarlyTransactions(filter.build(), this::accept, events::add, events::add))
            .service(
                new Service() {
                  @Override
                  public void prepare(NodeContext context) {
                    context.subscriptions().source(source);
                  }
                })
            .listener(
                new NodeListener() {
                  @Override
                  public void finished(BlockSummary block) {
                    finishedSlots.add(block.slot());
                  }
                })
            .environment(
                new NodeEnvironment() {
                  @Override
                  public long nanoTime() {
                    return System.nanoTime() + skippedNs.get();
                  }
                });
    node =
        Optional.of(VexorNode.start((hasRpc ? config.rpc(rpc.url().toString()) : config).build()));
  }

  private void accept(EarlyTransaction transaction) {
    EarlyTransaction.Instruction transfer = transaction.matchedInstructions().getFirst();
    events.add(
        new Seen(
            transaction.slot(),
            transfer.data().getLong(4),
            transfer.account(1),
            transaction.firstShred()));
    afterEach.accept(transaction);
  }

  private static MessageBuilder message(TransactionSigner from, long lamports) {
    return new MessageBuilder(from.pubkey())
        .add(ComputeBudgetProgram.setComputeUnitLimit(500))
        .add(SystemProgram.transfer(from.pubkey(), RECIPIENT, lamports));
  }

  private static Transaction transfer(TransactionSigner from, long lamports) {
    return Transaction.sign(message(from, lamports).buildLegacy(Hash.ZERO), List.of(from));
  }

  private static Transaction transferViaTable(long lamports) {
    return Transaction.sign(
        message(WALLET, lamports).addLookupTable(TABLE).buildV0(Hash.ZERO), List.of(WALLET));
  }

  private void begin(long slot) {
    shredder.begin(slot, new BlockComponent.Header(slot - 1, Hash.ZERO), new byte[32], output);
  }

  /// Adds a batch with one entry for each transaction.
  private void batch(List<Transaction> transactions) {
    shredder.entries(
        transactions.stream().map(each -> chain.record(1, List.of(each))).toList(), output);
  }

  private void end() {
    var _ = shredder.end(new BlockComponent.Footer(Hash.ZERO, 1, "v"), chain.tick(1), output);
  }

  private void send(int count) {
    send(count, System.nanoTime());
  }

  private void send(int count, long receivedNs) {
    List<byte[]> first = shreds.subList(0, count);
    for (byte[] shred : first) {
      Await.until(() -> source.offer(MemorySegment.ofArray(shred), 0, shred.length, receivedNs));
    }
    first.clear();
  }

  private void send() {
    send(shreds.size());
  }

  private Object next() throws InterruptedException {
    return Optional.ofNullable(events.poll(30, TimeUnit.SECONDS)).orElseThrow();
  }

  private long nextLamports() throws InterruptedException {
    return ((Seen) next()).lamports();
  }

  private void stubTable() {
    String data =
        Base64.getEncoder()
            .encodeToString(
                ByteBuffer.allocate(56 + 32).put((byte) 1).put(56, RECIPIENT.bytes()).array());
    rpc.stub(
        "getMultipleAccounts",
        params -> {
          if (params.path(0).path(0).asText().equals(TABLE.key().toString())) {
            release.join();
          }
          return """
          {"context":{"slot":10},"value":[{"owner":"%s","data":["%s","base64"]}]}"""
              .formatted(WellKnownPrograms.ADDRESS_LOOKUP_TABLE, data);
        });
  }

  @Test
  void deliversEachMatchOnceAndBeforeItsBatchIsComplete() throws Exception {
    start(TRANSFERS_OF_WALLET, false);
    begin(10);
    batch(
        LongStream.range(0, 300)
            .mapToObj(i -> transfer(i % 2 == 0 ? WALLET : STRANGER, i))
            .toList());
    send(ShredLayout.SET_SHREDS + 1);
    assertEquals(new Seen(10, 0, Optional.of(RECIPIENT), ShredLayout.SET_SHREDS), next());
    batch(List.of(transfer(WALLET, 300)));
    end();
    send();
    for (long lamports = 2; lamports <= 300; lamports += 2) {
      assertEquals(lamports, nextLamports());
    }
  }

  @Test
  void reportsRetractionsAndSkipsSlotsFromBeforeTheStart() throws Exception {
    start(TRANSFERS_OF_WALLET, false);
    begin(10);
    batch(List.of(transfer(WALLET, 1)));
    send();
    assertEquals(1, nextLamports());
    shredder.update(new BlockComponent.UpdateParent(8, Hash.ZERO), output);
    batch(List.of(transfer(WALLET, 2)));
    send();
    assertEquals(new Retraction(10, 64, "the leader changed the block's parent"), next());
    assertEquals(new Seen(10, 2, Optional.of(RECIPIENT), 96), next());
    shredder.abort(output);
    send();
    assertEquals(Integer.MAX_VALUE, ((Retraction) next()).beforeShred());
    for (long slot : new long[] {9, 11}) {
      begin(slot);
      batch(List.of(transfer(WALLET, slot)));
    }
    send();
    assertEquals(11, nextLamports());
  }

  @Test
  void theAgeCountsWaitingSlotsAndOutages() throws Exception {
    var ages = new LinkedBlockingQueue<Duration>();
    afterEach = transaction -> ages.add(transaction.age());
    start(TRANSFERS_OF_WALLET, false);
    for (long slot : new long[] {10, 30}) {
      begin(slot);
    }
    send();
    Await.until(() -> node.orElseThrow().context().receiver().newestSlot() == 30);
    begin(19);
    batch(List.of(transfer(WALLET, 1)));
    send();
    assertTrue(ages.take().toSeconds() >= 2);
    skippedNs.set(TimeUnit.SECONDS.toNanos(4));
    begin(31);
    batch(List.of(transfer(WALLET, 2)));
    send();
    assertTrue(ages.take().toSeconds() >= 4);
    // After an outage, a shred that has just arrived does not show the cluster's slot.
    skippedNs.set(TimeUnit.SECONDS.toNanos(70));
    begin(90);
    batch(List.of(transfer(WALLET, 3)));
    send(shreds.size(), System.nanoTime() + skippedNs.get());
    assertTrue(ages.take().toSeconds() >= 70);
  }

  @Test
  void aConsumerThatThrowsIsToldAndGetsTheNextTransaction() throws Exception {
    afterEach =
        transaction -> {
          throw new IllegalStateException("bug");
        };
    start(TRANSFERS_OF_WALLET, false);
    begin(10);
    batch(List.of(transfer(WALLET, 1), transfer(WALLET, 2)));
    send();
    assertEquals(1, nextLamports());
    assertEquals(new Gap(10, 10, "a consumer threw java.lang.IllegalStateException: bug"), next());
    assertEquals(2, nextLamports());
    assertEquals(
        ComponentStatus.State.DEGRADED,
        VexorNodeTest.row(node.orElseThrow(), "early transactions").state());
    assertFalse(node.orElseThrow().termination().isDone());
  }

  @Test
  void aBlockedConsumerCostsNoShredAndGetsEachSlotOrItsGap() throws Exception {
    afterEach = _ -> release.join();
    start(TRANSFERS_OF_WALLET, false);
    List<Transaction> filler = Collections.nCopies(1_000, transfer(STRANGER, 0));
    long lastSlot = 40;
    for (long slot = 10; slot <= lastSlot; slot++) {
      begin(slot);
      batch(filler);
      batch(List.of(transfer(WALLET, slot)));
      end();
      send();
    }
    Await.until(() -> finishedSlots.size() == lastSlot - 9);
    release.complete(null);
    List<Long> delivered = new ArrayList<>();
    List<Long> missed = new ArrayList<>();
    while (delivered.size() + missed.size() < finishedSlots.size()) {
      switch (next()) {
        case Seen seen -> delivered.add(seen.slot());
        case Gap gap ->
            LongStream.rangeClosed(gap.firstSlot(), gap.lastSlot()).forEach(missed::add);
        default -> {}
      }
    }
    assertTrue(delivered.size() > 10 && !missed.isEmpty(), delivered + " " + missed);
    delivered.addAll(missed);
    assertEquals(finishedSlots, Set.copyOf(delivered));
    begin(lastSlot + 1);
    batch(List.of(transfer(WALLET, 7)));
    send();
    assertEquals(7, nextLamports());
  }

  @Test
  void aSignerFilterNeverWaitsForATable() throws Exception {
    stubTable();
    start(TRANSFERS_OF_WALLET, true);
    begin(10);
    batch(List.of(transferViaTable(1)));
    send();
    assertEquals(Optional.empty(), ((Seen) next()).to());
  }

  @Test
  void anAccountFilterWaitsForATableUnlessTheBlockIsRetracted() throws Exception {
    stubTable();
    start(transfers().accountInclude(List.of(RECIPIENT)), true);
    begin(9);
    batch(List.of(transferViaTable(1)));
    shredder.abort(output);
    send();
    assertEquals(9, ((Retraction) next()).slot());
    begin(10);
    batch(List.of(transferViaTable(2), transfer(WALLET, 3)));
    send();
    assertEquals(3, nextLamports());
    release.complete(null);
    assertEquals(new Seen(10, 2, Optional.of(RECIPIENT), ShredLayout.SET_SHREDS), next());
  }

  @Test
  void aTableThatDoesNotArriveIsAGap() throws Exception {
    stubTable();
    start(transfers().accountInclude(List.of(RECIPIENT)), true);
    begin(10);
    batch(List.of(transferViaTable(1), transfer(WALLET, 2)));
    end();
    send();
    assertEquals(2, nextLamports());
    skippedNs.set(TimeUnit.SECONDS.toNanos(61));
    assertTrue(((Gap) next()).reason().startsWith("timeout fetching the lookup tables of slot 10"));
  }

  @Test
  void withoutAnRpcNodeAnUnknownTableMatches() throws Exception {
    start(transfers().accountInclude(List.of(LEADER.publicKey())), false);
    begin(10);
    batch(List.of(transfer(WALLET, 1), transferViaTable(2)));
    send();
    assertEquals(2, nextLamports());
  }

  @Test
  void noCallbackBeginsAfterAConsumerHasClosedTheNode() throws Exception {
    var thread = new CompletableFuture<Thread>();
    afterEach =
        _ -> {
          node.orElseThrow().close();
          thread.complete(Thread.currentThread());
        };
    start(TRANSFERS_OF_WALLET, false);
    assertThrows(IllegalStateException.class, node.orElseThrow()::sender);
    begin(10);
    batch(List.of(transfer(WALLET, 1), transfer(WALLET, 2)));
    send(ShredLayout.SET_SHREDS + 1);
    thread.get().join();
    assertEquals(1, events.size());
  }
}
