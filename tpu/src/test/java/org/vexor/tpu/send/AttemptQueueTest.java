package org.vexor.tpu.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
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
    var request = SendRequest.of(signature, bytes, 1).withPriority(priority);
    nowNs++;
    return new PendingAttempt(
        new PendingTransaction(request, nowNs), TARGET, bytes, isRetry, nowNs, 0);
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
  void feePayersTakeTurnsAndKeepTheirOwnOrder() {
    List<PendingAttempt> flood = add(3, BOT, false);
    List<PendingAttempt> payments = add(2, WALLET, false);
    assertEquals(
        List.of(flood.get(0), payments.get(0), flood.get(1), payments.get(1), flood.get(2)),
        drain());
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
    assertEquals(Optional.of(new Backlog(4, BOT, 3)), queue.backlog(cutoffNs + 1));
  }
}
