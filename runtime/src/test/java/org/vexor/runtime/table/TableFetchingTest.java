package org.vexor.runtime.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.runtime.health.Problem;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.transaction.AddressTable;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionRefusal;
import org.vexor.solana.transaction.TransactionView;

/// Tests fetching from a provider with limits and faults. Table `n` is created in slot `n`.
final class TableFetchingTest {
  private static final long SLOT_NS = 200_000_000;
  private static final int SLOTS_PER_SECOND = 5;
  private static final Pubkey PAYER = key(-1);
  private static final Pubkey RECIPIENT = key(-2);

  private long slot = 1_000;
  private long nextFetchNs;
  private long lagSlots;
  private int maxKeys = 100;
  private boolean isDown;
  private final List<Integer> requestSizes = new ArrayList<>();
  private final List<String> retryCommitments = new ArrayList<>();
  private final LookupTableResolver tables =
      new LookupTableResolver(Optional.of(this::respond), 1 << 20, () -> slot * SLOT_NS);

  private static Pubkey key(long number) {
    return Pubkey.of(ByteBuffer.allocate(Pubkey.LENGTH).putLong(number).array());
  }

  private static AddressTable table(Pubkey key) {
    return new AddressTable(key, List.of(RECIPIENT));
  }

  private ClusterRpc.Tables respond(List<Pubkey> keys, long minSlot, String commitment)
      throws RpcException {
    requestSizes.add(keys.size());
    if (minSlot > 0) {
      retryCommitments.add(commitment);
    }
    long rpcSlot = slot - lagSlots;
    if (isDown) {
      throw new RpcException("connection refused", RpcException.NO_RESPONSE);
    }
    if (keys.size() > maxKeys) {
      throw new RpcException("too many keys", -32615);
    }
    if (rpcSlot < minSlot) {
      throw new RpcException("behind", RpcException.MIN_CONTEXT_SLOT_NOT_REACHED);
    }
    return new ClusterRpc.Tables(
        rpcSlot,
        keys.stream()
            .filter(key -> ByteBuffer.wrap(key.bytes()).getLong() <= rpcSlot)
            .map(TableFetchingTest::table)
            .toList());
  }

  /// Requests the table for a finalized transaction, and returns whether it has to wait.
  private boolean isPending(long table, long transactionSlot) {
    return isPending(table, transactionSlot, /* isFinalized= */ true);
  }

  private boolean isPending(long table, long transactionSlot, boolean isFinalized) {
    var message =
        new MessageBuilder(PAYER)
            .add(SystemProgram.transfer(PAYER, RECIPIENT, 1))
            .addLookupTable(table(key(table)))
            .buildV0(Hash.ZERO);
    byte[] bytes =
        new Transaction(List.of(Signature.of(new byte[Signature.LENGTH])), message).toByteArray();
    var view = new TransactionView();
    assertEquals(TransactionRefusal.NONE, view.parse(bytes, 0, bytes.length));
    return tables.isPending(view, transactionSlot, isFinalized);
  }

  private void advanceSlots(int count) {
    for (int i = 0; i < count; i++) {
      tables.onCompleted(++slot);
      for (int calls = 0; calls < 10 && slot * SLOT_NS >= nextFetchNs; calls++) {
        nextFetchNs = slot * SLOT_NS + tables.fetch().toNanos();
      }
      if (slot % SLOTS_PER_SECOND == 0) {
        tables.sampleHealth();
      }
    }
  }

  @Test
  void aRefusedRequestIsHalvedUntilTheProviderAcceptsIt() {
    maxKeys = 5;
    for (int table = 1; table <= 20; table++) {
      assertTrue(isPending(table, slot));
    }
    advanceSlots(SLOTS_PER_SECOND);
    assertEquals(List.of(20, 10, 5, 5, 5, 5), requestSizes);
    assertFalse(isPending(20, slot));
  }

  @Test
  void aNewTableIsFetchedAtOnceWhileAnotherWaitsForTheRpcNode() {
    assertTrue(isPending(5_000, 5_001));
    for (int table = 1; table <= 50; table++) {
      advanceSlots(SLOTS_PER_SECOND);
      assertTrue(isPending(table, slot));
      assertEquals(Duration.ZERO, tables.fetch());
      assertFalse(isPending(table, slot));
    }
  }

  @Test
  void aStreamOfNewTablesStaysWithinThePublicLimit() {
    assertTrue(isPending(5_000, 5_001));
    for (int table = 1; table <= 10 * SLOTS_PER_SECOND; table++) {
      assertTrue(isPending(table, slot));
      advanceSlots(1);
    }
    assertTrue(requestSizes.size() <= 32, requestSizes.size() + " requests in 10 s");
    assertFalse(isPending(45, slot));
  }

  @Test
  void manyNewTablesAreFetchedInFullRequests() {
    int table = -2;
    for (int i = 0; i < 10 * SLOTS_PER_SECOND; i++) {
      for (int j = 0; j < 60; j++) {
        assertTrue(isPending(--table, slot));
      }
      advanceSlots(1);
    }
    assertTrue(requestSizes.size() <= 36, requestSizes + " in 10 s");
    assertFalse(isPending(table + 200, slot));
  }

  @Test
  void aSmallRequestDoesNotPauseTheOtherCommitmentsBacklog() {
    assertTrue(isPending(5_000, 5_001, /* isFinalized= */ false));
    assertEquals(Duration.ZERO, tables.fetch());
    for (int table = 1; table <= 2_000; table++) {
      assertTrue(isPending(-2 - table, slot));
    }
    for (int i = 0; i < 10; i++) {
      assertEquals(Duration.ZERO, tables.fetch());
    }
    requestSizes.clear();
    // The finalized response lacked this table, so it is now requested at `processed`.
    assertTrue(isPending(5_000, 5_001, /* isFinalized= */ false));
    for (int i = 0; i < 3; i++) {
      assertEquals(Duration.ZERO, tables.fetch());
    }
    assertEquals(List.of(1, 100, 100), requestSizes);
  }

  @Test
  void bothCommitmentsGetRetriesWhileFirstAttemptsUseTheBudget() {
    for (int i = 0; i < 40 * SLOTS_PER_SECOND; i++) {
      assertTrue(isPending(5_000, 5_001, /* isFinalized= */ false));
      assertTrue(isPending(5_000, 5_001));
      assertTrue(isPending(-3 - i, slot));
      advanceSlots(1);
    }
    for (String commitment : List.of("processed", "finalized")) {
      assertTrue(
          Collections.frequency(retryCommitments, commitment) >= 12, retryCommitments::toString);
    }
  }

  @Test
  void anOutageDoesNotShrinkTheRequests() {
    isDown = true;
    for (int table = 1; table <= 20; table++) {
      assertTrue(isPending(table, slot));
    }
    advanceSlots(10);
    assertEquals(List.of(20), requestSizes.stream().distinct().toList());
  }

  @Test
  void aNewTableInEveryBlockIsFetchedSoonAfterTheRpcNodeHasIt() {
    lagSlots = 4;
    for (int i = 0; i < 200; i++) {
      assertTrue(isPending(slot - 1, slot));
      advanceSlots(1);
      long usedSlot = slot - lagSlots - 8;
      assertFalse(usedSlot >= 1_000 && isPending(usedSlot - 1, usedSlot), "slot " + usedSlot);
    }
    assertEquals(Optional.empty(), tables.problem());
  }

  @Test
  void anOutageIsAProblemOnlyOnceATableIsNeededAndThenUntilItEnds() {
    isDown = true;
    advanceSlots(60 * SLOTS_PER_SECOND);
    assertEquals(List.of(), requestSizes);
    assertTrue(isPending(1, slot));
    advanceSlots(15 * SLOTS_PER_SECOND);
    assertEquals(Optional.empty(), tables.problem());
    advanceSlots(10 * SLOTS_PER_SECOND);
    assertTrue(
        tables.problem().map(Problem::reason).orElseThrow().endsWith(": connection refused"));
    advanceSlots(300 * SLOTS_PER_SECOND);
    assertTrue(tables.problem().isPresent());
    isDown = false;
    advanceSlots(8 * SLOTS_PER_SECOND);
    assertEquals(Optional.empty(), tables.problem());
  }

  @ParameterizedTest
  @ValueSource(ints = {60, 900})
  void responsesOfANodeThatIsFarBehindDoNotHideItsFailures(int lag) {
    lagSlots = lag;
    for (int i = 0; i < 80 * SLOTS_PER_SECOND; i++) {
      assertTrue(isPending(slot - 1, slot));
      advanceSlots(1);
    }
    assertTrue(tables.problem().isPresent());
  }

  @Test
  void aProviderThatRespondsButCannotKeepUpIsAProblem() {
    maxKeys = 1;
    int table = 0;
    for (int i = 0; i < 60 * SLOTS_PER_SECOND; i++) {
      for (int j = 0; j < 20; j++) {
        assertTrue(isPending(--table - 2, slot));
      }
      advanceSlots(1);
    }
    assertTrue(tables.problem().isPresent());
    maxKeys = 100;
    advanceSlots(90 * SLOTS_PER_SECOND);
    assertEquals(Optional.empty(), tables.problem());
  }

  @Test
  void aBlockThatItsLeaderSentEarlyIsNoProblem() {
    assertTrue(isPending(5_000, 5_001));
    advanceSlots(60 * SLOTS_PER_SECOND);
    assertEquals(Optional.empty(), tables.problem());
  }

  @Test
  void aPrematureUseDoesNotDelayAnEarlierOne() {
    assertTrue(isPending(1_005, 5_000));
    advanceSlots(10);
    assertTrue(isPending(1_005, 1_006));
    advanceSlots(SLOTS_PER_SECOND);
    assertFalse(isPending(1_005, 1_006));
  }

  @Test
  void theRetriesOfAPrematureBlockDoNotLiftTheRateLimit() {
    for (int table = 5_000; table < 5_100; table++) {
      assertTrue(isPending(table, 6_000));
    }
    lagSlots = 1;
    advanceSlots(10 * SLOTS_PER_SECOND);
    requestSizes.clear();
    for (int i = 0; i < 10 * SLOTS_PER_SECOND; i++) {
      assertTrue(isPending(slot + 1, slot + 1));
      advanceSlots(1);
    }
    assertTrue(requestSizes.size() <= 32, requestSizes::toString);
  }
}
