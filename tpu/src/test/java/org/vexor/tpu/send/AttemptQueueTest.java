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
import org.vexor.solana.Pubkey;

final class AttemptQueueTest {
  private static final TpuTarget TARGET =
      new TpuTarget(Pubkey.ZERO, new InetSocketAddress(InetAddress.getLoopbackAddress(), 1));
  private static final int CAPACITY = 16;
  private static final Pubkey BOT = key(1);
  private static final Pubkey WALLET = key(2);

  private final AttemptQueue queue = new AttemptQueue(CAPACITY);
  private long nowNs;
  private Optional<InetAddress> client = Optional.empty();

  private static Pubkey key(int number) {
    return Pubkey.of(ByteBuffer.allocate(Pubkey.LENGTH).putInt(number).array());
  }

  private SendAttempt attempt(Pubkey feePayer, boolean isRetry) {
    var attempt =
        new SendAttempt(TARGET, new byte[1], new Origin(feePayer, client), isRetry) {
          @Override
          protected void onAcknowledged(long latencyNs) {}

          @Override
          protected void onLost(LossReason reason, String detail) {}
        };
    attempt.queuedNs = ++nowNs;
    return attempt;
  }

  private SendAttempt first(Pubkey feePayer) {
    return attempt(feePayer, false);
  }

  private SendAttempt retry(Pubkey feePayer) {
    return attempt(feePayer, true);
  }

  private SendAttempt add(SendAttempt attempt) {
    assertNull(queue.add(attempt));
    return attempt;
  }

  private List<SendAttempt> add(int count, Pubkey feePayer, boolean isRetry) {
    return Stream.generate(() -> add(attempt(feePayer, isRetry))).limit(count).toList();
  }

  private List<SendAttempt> drain() {
    return Stream.generate(queue::poll).takeWhile(Objects::nonNull).toList();
  }

  @Test
  void pollsFirstAttemptsBeforeRetries() {
    SendAttempt retry = add(retry(BOT));
    SendAttempt first = add(first(BOT));
    assertEquals(List.of(first, retry), drain());
    assertTrue(queue.isEmpty());
  }

  @Test
  void aPaymentPassesAFloodAndEachFeePayerKeepsItsOrder() {
    List<SendAttempt> flood = add(5, BOT, false);
    List<SendAttempt> payments = add(2, WALLET, false);
    assertEquals(
        List.of(
            flood.get(0),
            payments.get(0),
            flood.get(1),
            payments.get(1),
            flood.get(2),
            flood.get(3),
            flood.get(4)),
        drain());
  }

  private void connectFrom(int host) {
    client = Optional.of(InetAddress.ofLiteral("192.0.2." + host));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "many wallets on another host, 1, 2",
    "one wallet on another host, 0, 2",
    "one wallet behind the same load balancer, 0, 1"
  })
  void paymentsPassAFloodThatDiffersInEitherKey(String flood, int walletStep, int host) {
    connectFrom(1);
    for (int i = 0; i < CAPACITY; i++) {
      add(first(key(100 + i * walletStep)));
    }
    connectFrom(host);
    List<SendAttempt> payments = List.of(first(WALLET), first(WALLET));
    for (SendAttempt payment : payments) {
      assertFalse(payments.contains(queue.add(payment)), flood);
    }
    assertTrue(drain().subList(0, 4).containsAll(payments), flood);
  }

  @Test
  void aSteadySenderDoesNotStarveABatch() {
    connectFrom(1);
    List<SendAttempt> batch = add(8, WALLET, false);
    connectFrom(2);
    var sent = new ArrayList<SendAttempt>();
    for (int i = 0; i < 2 * batch.size(); i++) {
      add(first(BOT));
      sent.add(Objects.requireNonNull(queue.poll()));
    }
    assertTrue(sent.containsAll(batch));
  }

  @Test
  void aFloodThatSpreadsOverWalletsGivesWayToAnotherAddress() {
    connectFrom(2);
    List<SendAttempt> payments = add(7, WALLET, false);
    for (int i = payments.size(); i < 2 * CAPACITY; i++) {
      connectFrom(1);
      SendAttempt _ = queue.add(first(key(100 + i)));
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
    connectFrom(7);
    for (int i = 0; i < 8; i++) {
      add(first(key(200 + i)));
    }
    assertEquals(
        Optional.of(new Backlog(15, Optional.of("the address 192.0.2.7"))), queue.backlog(nowNs));
  }

  @Test
  void aFloodOfFirstAttemptsLeavesRetriesAPlaceAndATurn() {
    List<SendAttempt> flood = add(CAPACITY, BOT, false);
    SendAttempt retry = retry(WALLET);
    assertEquals(flood.getLast(), queue.add(retry));
    SendAttempt excess = first(BOT);
    assertEquals(excess, queue.add(excess));
    assertEquals(7, drain().indexOf(retry));
  }

  @Test
  void aFirstAttemptDisplacesARetryOfTheFeePayerThatHasMost() {
    List<SendAttempt> retries = add(CAPACITY - 1, BOT, true);
    add(retry(WALLET));
    assertEquals(retries.getLast(), queue.add(first(BOT)));
  }

  @Test
  void pollOlderIncludesRetries() {
    SendAttempt old = add(retry(BOT));
    SendAttempt recent = add(first(BOT));
    assertEquals(List.of(old), queue.pollOlder(recent.queuedNs));
    assertEquals(List.of(recent), drain());
  }

  @Test
  void onlyOldFirstAttemptsAreABacklog() {
    add(5, WALLET, true);
    long cutoffNs = add(first(WALLET)).queuedNs;
    add(3, BOT, false);
    assertEquals(Optional.empty(), queue.backlog(cutoffNs));
    assertEquals(
        Optional.of(new Backlog(4, Optional.of("the fee payer " + BOT))),
        queue.backlog(cutoffNs + 1));
  }
}
