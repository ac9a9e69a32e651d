package org.vexor.tpu.landing;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.tpu.history.Stage;
import org.vexor.tpu.history.TransactionStory;
import org.vexor.tpu.send.LossReason;

/// Tests that every accepted transaction reaches a leader that takes its attempts late.
final class FirstAttemptTest extends SendTransactionFixture {
  private static final int MAX_PENDING = 4_096;
  private static final Pubkey WALLET = Pubkey.of(hash(1).bytes());

  private final Set<Signature> accepted = new HashSet<>();

  @Override
  Duration unreachableTimeout() {
    return Duration.ofDays(1);
  }

  private void submitAll(int count, Pubkey payer, int retries) {
    for (int i = 0; i < count; i++) {
      accepted.add(submit(newRequest(payer).withRetries(retries)));
    }
  }

  /// Lets the leader take all attempts for two retry intervals, and returns the copies received.
  private List<Signature> drain() {
    List<Signature> received = new ArrayList<>();
    for (int i = 0; i < 18; i++) {
      acknowledgeAll(received::add);
      advanceSlots(1);
    }
    return received;
  }

  @Test
  void evictionEndsOnlyTheRetries() {
    submitAll(POOL_SIZE, PAYER, SendRequest.ANY);
    Signature oldest = submit(newRequest(PAYER));
    submitAll(POOL_SIZE / 4, WALLET, SendRequest.ANY);
    accepted.add(oldest);
    assertEquals(POOL_SIZE / 4, endings().get(EndReason.EVICTED));
    List<Signature> received = drain();
    assertEquals(accepted, Set.copyOf(received));
    for (TransactionStory ended : settled) {
      assertEquals(1, Collections.frequency(received, ended.signature()));
      assertEquals(Stage.ENDED, story(ended.signature()).stage());
    }
    assertEquals(0, service.untrackedCount());
  }

  @Test
  void neitherTheLimitOfPendingTransactionsNorAFullQueueCancelsOne() {
    submitAll(MAX_PENDING, PAYER, 0);
    assertEquals(Submission.FULL, service.submit(newRequest(PAYER)));
    submitAll(100, WALLET, 0);
    assertEquals(100, service.sender().counters().losses(LossReason.QUEUE_FULL));
    List<Signature> received = drain();
    assertEquals(accepted, Set.copyOf(received));
    assertEquals(accepted.size(), received.size(), "without retries, each is sent exactly once");
  }

  @Test
  void halfOfTheReserveIsForOtherAddresses() {
    assertTrue(service.canSubmitAtOnce());
    submitAll(MAX_PENDING, PAYER, 0);
    assertFalse(service.canSubmitAtOnce());
    for (int host = 0; host <= 2; host++) {
      Optional<InetAddress> address =
          host == 0 ? Optional.empty() : Optional.of(InetAddress.ofLiteral("192.0.2." + host));
      long acceptedCount =
          IntStream.rangeClosed(1, 200 + (host == 0 ? 200 : 0))
              .mapToObj(i -> newRequest(Pubkey.of(hash(i).bytes())).withRetries(0))
              .filter(each -> service.submit(each.withClient(address)) == Submission.ACCEPTED)
              .count();
      assertEquals(List.of(256L, 200L, 56L).get(host), acceptedCount);
    }
  }

  @Test
  void oneThatIsSentOnceStopsWaitingAfterItsLastBlock() {
    submitAll(POOL_SIZE, PAYER, 0);
    advanceSlots(150);
    assertEquals(POOL_SIZE / 2, service.untrackedCount());
    advanceSlots(50);
    assertEquals(0, service.untrackedCount());
  }

  @Test
  void replacedBytesAreSentWhileAnEarlierAttemptWaits() {
    SendRequest request = newRequest();
    Signature signature = submit(request);
    assertEquals(0, sendsDuring(signature, () -> service.submit(request)));
    var other = SendRequest.of(signature, newRequest().transaction(), SendRequest.NO_LIMIT);
    assertEquals(1, sendsDuring(signature, () -> service.submit(other)));
    assertArrayEquals(other.transaction(), sentBytes.get(signature));
  }
}
