package org.vexor.tpu.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;

final class AttemptQueueTest {
  private static final TpuTarget TARGET =
      new TpuTarget(Pubkey.ZERO, new InetSocketAddress(InetAddress.getLoopbackAddress(), 1));
  private static final int CAPACITY = 16;
  private static final Pubkey BOT = key(1);
  private static final Pubkey WALLET = key(2);

  private final AttemptQueue queue = new AttemptQueue(CAPACITY);
  private long nowNs;
  private Optional<InetSocketAddress> connection = Optional.empty();

  private static Pubkey key(int number) {
    return Pubkey.of(ByteBuffer.allocate(Pubkey.LENGTH).putInt(number).array());
  }

  private PendingAttempt attempt(Pubkey feePayer, Priority priority, boolean isRetry) {
    var signature = Signature.of(new byte[Signature.LENGTH]);
    var message =
        new MessageBuilder(feePayer)
            .add(SystemProgram.transfer(feePayer, feePayer, 1))
            .buildLegacy(Hash.ZERO);
    byte[] bytes = new Transaction(List.of(signature), message).toByteArray();
    var request =
        new SendRequest(signature, bytes, 1, priority, List.of()).withConnection(connection);
    nowNs++;
    return new PendingAttempt(
        new PendingTransaction(request, nowNs, false), TARGET, bytes, isRetry, nowNs, 0);
  }

  private PendingAttempt first(Pubkey feePayer) {
    return attempt(feePayer, Priority.NORMAL, false);
  }

  private PendingAttempt retry(Pubkey feePayer) {
    return attempt(feePayer, Priority.NORMAL, true);
  }

  private PendingAttempt add(PendingAttempt attempt) {
    assertNull(queue.add(attempt));
    return attempt;
  }

  private List<PendingAttempt> add(int count, Pubkey feePayer, boolean isRetry) {
    return Stream.generate(() -> add(attempt(feePayer, Priority.NORMAL, isRetry)))
        .limit(count)
        .toList();
  }

  private List<PendingAttempt> drain() {
    return Stream.generate(queue::poll).takeWhile(Objects::nonNull).toList();
  }

  @Test
  void pollsByPriorityAndFirstAttemptsBeforeRetries() {
    PendingAttempt low = add(attempt(BOT, Priority.LOW, false));
    PendingAttempt retry = add(retry(BOT));
    PendingAttempt first = add(first(BOT));
    PendingAttempt high = add(attempt(BOT, Priority.HIGH, true));
    assertEquals(List.of(high, first, retry, low), drain());
    assertTrue(queue.isEmpty());
  }

  @Test
  void aPaymentPassesAFloodAndEachFeePayerKeepsItsOrder() {
    List<PendingAttempt> flood = add(5, BOT, false);
    List<PendingAttempt> payments = add(2, WALLET, false);
    assertEquals(
        List.of(
            payments.get(0),
            flood.get(0),
            flood.get(1),
            flood.get(2),
            payments.get(1),
            flood.get(3),
            flood.get(4)),
        drain());
  }

  private void connectFrom(int host, int port) {
    connection = Optional.of(new InetSocketAddress("192.0.2." + host, port));
  }

  /// A step of 0 shares the key with the flood's other transactions, and the payments' host or port
  /// of 1 shares it with the flood.
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "many wallets on one connection, 1, 0, 1, 2",
    "many wallets and connections on another host, 1, 1, 2, 1",
    "one wallet with many connections, 0, 1, 1, 999",
    "one wallet behind the same load balancer, 0, 0, 1, 1"
  })
  void paymentsPassAFloodThatDiffersInAnyKey(
      String flood, int walletStep, int portStep, int host, int port) {
    for (int i = 0; i < CAPACITY; i++) {
      connectFrom(1, 1 + i * portStep);
      add(first(key(100 + i * walletStep)));
    }
    connectFrom(host, port);
    List<PendingAttempt> payments = List.of(first(WALLET), first(WALLET));
    for (PendingAttempt payment : payments) {
      assertFalse(payments.contains(queue.add(payment)), flood);
    }
    assertTrue(drain().subList(0, 8).containsAll(payments), flood);
  }

  @Test
  void aSteadySenderDoesNotStarveABatch() {
    connectFrom(1, 1);
    List<PendingAttempt> batch = add(8, WALLET, false);
    connectFrom(2, 1);
    var sent = new ArrayList<PendingAttempt>();
    for (int i = 0; i < 4 * batch.size(); i++) {
      add(first(BOT));
      sent.add(Objects.requireNonNull(queue.poll()));
    }
    assertTrue(sent.containsAll(batch));
  }

  @Test
  void aFloodThatSpreadsOverWalletsAndConnectionsGivesWayToAnotherAddress() {
    connectFrom(2, 1);
    List<PendingAttempt> payments = add(7, WALLET, false);
    for (int i = payments.size(); i < 2 * CAPACITY; i++) {
      connectFrom(1, i);
      PendingAttempt _ = queue.add(first(key(100 + i)));
    }
    assertTrue(drain().containsAll(payments));
  }

  @Test
  void aBacklogOfManyWalletsNamesTheirAddressAndNoFeePayer() {
    add(2, WALLET, false);
    for (int i = 0; i < 5; i++) {
      add(first(key(100 + i)));
    }
    assertEquals(Optional.of(new Backlog(7, Optional.empty())), queue.backlog(nowNs));
    connectFrom(7, 1);
    for (int i = 0; i < 8; i++) {
      add(first(key(200 + i)));
    }
    assertEquals(
        Optional.of(new Backlog(15, Optional.of("the address 192.0.2.7"))), queue.backlog(nowNs));
  }

  @Test
  void aFloodOfFirstAttemptsLeavesRetriesAPlaceAndATurn() {
    List<PendingAttempt> flood = add(CAPACITY, BOT, false);
    PendingAttempt retry = retry(WALLET);
    assertEquals(flood.getLast(), queue.add(retry));
    PendingAttempt excess = first(BOT);
    assertEquals(excess, queue.add(excess));
    assertEquals(7, drain().indexOf(retry));
  }

  @Test
  void aFirstAttemptDisplacesARetryOfTheFeePayerThatHasMost() {
    List<PendingAttempt> retries = add(CAPACITY - 1, BOT, true);
    add(retry(WALLET));
    assertEquals(retries.getLast(), queue.add(first(BOT)));
  }

  @Test
  void aFullQueueDropsTheLowestPriority() {
    PendingAttempt low = add(attempt(WALLET, Priority.LOW, false));
    add(CAPACITY - 1, BOT, true);
    assertEquals(low, queue.add(retry(BOT)));
  }

  @Test
  void pollOlderIgnoresPriority() {
    PendingAttempt old = add(attempt(BOT, Priority.LOW, true));
    PendingAttempt recent = add(attempt(BOT, Priority.HIGH, false));
    assertEquals(List.of(old), queue.pollOlder(recent.queuedNs()));
    assertEquals(List.of(recent), drain());
  }

  @Test
  void onlyOldFirstAttemptsAreABacklog() {
    add(5, WALLET, true);
    long cutoffNs = add(first(WALLET)).queuedNs();
    add(3, BOT, false);
    assertEquals(Optional.empty(), queue.backlog(cutoffNs));
    assertEquals(
        Optional.of(new Backlog(4, Optional.of("the fee payer " + BOT))),
        queue.backlog(cutoffNs + 1));
  }
}
