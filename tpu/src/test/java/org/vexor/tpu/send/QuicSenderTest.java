package org.vexor.tpu.send;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Keypair;
import org.vexor.tpu.TpuLab;
import org.vexor.tpu.server.ServerLimits;
import org.vexor.tpu.server.TpuServer;

final class QuicSenderTest {
  private static final SenderOptions NO_RETRIES =
      SenderOptions.DEFAULT.withRetryInterval(Duration.ZERO);

  private final TpuLab lab = new TpuLab();

  @AfterEach
  void closeAll() {
    lab.close();
  }

  private static long sum(Stream<Long> counts) {
    return counts.mapToLong(Long::longValue).sum();
  }

  /// Waits until no transaction is pending, and asserts that the counters account for every
  /// accepted transaction and every queued attempt.
  private static void assertCountersBalance(QuicSender sender) {
    TpuLab.await("all transactions to end", () -> sender.pending() == 0);
    SenderCounters counters = sender.counters();
    // A transaction leaves the pending table before its ending is counted.
    TpuLab.await(
        "every ending to be counted",
        () ->
            sum(Stream.of(StopReason.values()).map(counters::endings))
                >= counters.submissions(Submission.ACCEPTED));
    assertEquals(
        counters.submissions(Submission.ACCEPTED),
        sum(Stream.of(StopReason.values()).map(counters::endings)));
    TpuLab.await(
        "every attempt to be acknowledged or lost",
        () ->
            counters.queued()
                == counters.acknowledged()
                    + sum(Stream.of(LossReason.values()).map(counters::losses)));
  }

  @Test
  void everyTransactionArrivesAndIsAcknowledged() {
    TpuServer server = lab.server();
    QuicSender sender = lab.sender(NO_RETRIES, LeaderSource.NONE);
    var requests = new ArrayList<SendRequest>();
    for (int i = 0; i < 3_000; i++) {
      requests.add(lab.transfer(lab.target(server)));
    }
    requests.forEach(request -> assertEquals(Submission.ACCEPTED, sender.submit(request)));
    TpuLab.await(
        "the delivery of all transactions",
        () -> lab.events.endings(StopReason.DELIVERED) == requests.size());
    assertEquals(requests.size(), lab.received.count.get());
    for (SendRequest request : requests) {
      assertArrayEquals(request.transaction(), lab.received.transactions.get(request.signature()));
    }
    assertEquals(lab.clientKey.publicKey(), lab.received.origins.peek().identity().orElseThrow());
    assertEquals(requests.size(), lab.events.sent.get());
    assertCountersBalance(sender);
  }

  @Test
  void aLinkRespondsWithItsHandshakeAndItsAcknowledgementsUntilItCloses() {
    TpuServer server = lab.server();
    QuicSender sender = lab.sender(NO_RETRIES, LeaderSource.NONE);
    TpuTarget target = lab.target(server);
    Supplier<LeaderLink> link = () -> sender.link(target).orElseThrow();
    sender.warm(List.of(target));
    TpuLab.await("the handshake", () -> link.get().receivedNs().isPresent());
    assertEquals(OptionalLong.empty(), link.get().acknowledgedNs());

    long sentNs = System.nanoTime();
    assertEquals(Submission.ACCEPTED, sender.submit(lab.transfer(target)));
    TpuLab.await(
        "the acknowledgement", () -> link.get().acknowledgedNs().orElse(sentNs) - sentNs > 0);

    server.close();
    TpuLab.await(
        "the loss of the connection",
        () -> {
          var _ = sender.submit(lab.transfer(target));
          return link.get().acknowledgedNs().isEmpty();
        });
  }

  @Test
  void rejectsInvalidSubmissions() {
    TpuServer server = lab.server();
    QuicSender sender = lab.sender(NO_RETRIES, LeaderSource.NONE);
    SendRequest request = lab.transfer(lab.target(server));
    assertEquals(Submission.ACCEPTED, sender.submit(request));
    assertEquals(Submission.DUPLICATE, sender.submit(request));
    TpuLab.await(
        "the delivery of the transaction", () -> lab.events.endings(StopReason.DELIVERED) == 1);
    assertEquals(
        Submission.DUPLICATE,
        sender.submit(request),
        "a delivered transaction must still count as a duplicate");
    assertEquals(Submission.NO_TARGET, sender.submit(lab.transfer()));
    sender.slot(100);
    SendRequest otherRequest = lab.transfer(lab.target(server));
    assertEquals(
        Submission.STALE,
        sender.submit(SendRequest.of(otherRequest.signature(), otherRequest.transaction(), 99)));
    assertEquals(
        Submission.TOO_LARGE,
        sender.submit(SendRequest.of(otherRequest.signature(), new byte[4_097], 1_000)));
    assertEquals(
        Submission.EMPTY,
        sender.submit(SendRequest.of(otherRequest.signature(), new byte[0], 1_000)));
    sender.close();
    assertEquals(Submission.CLOSED, sender.submit(lab.transfer(lab.target(server))));
    assertCountersBalance(sender);
  }

  @Test
  void resendsUntilLanded() {
    TpuServer server = lab.server();
    QuicSender sender =
        lab.sender(
            SenderOptions.DEFAULT.withRetryInterval(Duration.ofMillis(100)),
            () -> List.of(lab.target(server)));
    SendRequest request = lab.transfer();
    assertEquals(Submission.ACCEPTED, sender.submit(request));
    TpuLab.await(
        "the server to receive the transaction three times", () -> lab.received.count.get() >= 3);
    assertTrue(sender.landed(request.signature()));
    assertEquals(StopReason.LANDED, lab.events.ended.get(request.signature()));
    assertCountersBalance(sender);
  }

  @Test
  void sendsReplacedBytesWhileAnEarlierAttemptIsOutstanding() {
    // The server's event loop blocks in the receiver, so it acknowledges nothing until resumed.
    var resume = new CompletableFuture<Boolean>();
    TpuServer server =
        lab.server(
            lab.serverKey,
            (transaction, origin) -> {
              boolean _ = resume.orTimeout(20, TimeUnit.SECONDS).join();
              lab.received.received(transaction, origin);
            });
    QuicSender sender = lab.sender(NO_RETRIES, LeaderSource.NONE);
    SendRequest request = lab.transfer(lab.target(server));
    byte[] replacement = lab.transfer().transaction();
    assertFalse(
        sender.replace(SendRequest.of(request.signature(), replacement, SendRequest.NO_LIMIT)));
    assertEquals(Submission.ACCEPTED, sender.submit(request));
    assertTrue(
        sender.replace(
            SendRequest.of(
                request.signature(), request.transaction().clone(), SendRequest.NO_LIMIT)));
    assertTrue(sender.resend(request.signature()));
    assertFalse(
        sender.replace(SendRequest.of(request.signature(), new byte[0], SendRequest.NO_LIMIT)));
    assertTrue(
        sender.replace(SendRequest.of(request.signature(), replacement, SendRequest.NO_LIMIT)));
    assertTrue(sender.resend(request.signature()));
    resume.complete(true);
    assertCountersBalance(sender);
    TpuLab.await("both versions", () -> lab.received.transactions.size() == 2);
    assertEquals(2, sender.counters().sent());
    assertArrayEquals(replacement, lab.received.transactions.get(Signature.of(replacement, 1)));
  }

  @Test
  void expiresAfterTheLastValidSlot() {
    QuicSender sender =
        lab.sender(SenderOptions.DEFAULT, () -> List.of(unreachableTarget(lab.serverKey)));
    SendRequest request = lab.transfer();
    assertEquals(
        Submission.ACCEPTED,
        sender.submit(SendRequest.of(request.signature(), request.transaction(), 5)));
    sender.slot(5);
    assertEquals(1, sender.pending());
    sender.slot(6);
    assertEquals(StopReason.EXPIRED, lab.events.ended.get(request.signature()));
    sender.close();
    assertCountersBalance(sender);
  }

  private static TpuTarget unreachableTarget(Keypair key) {
    return new TpuTarget(
        key.publicKey(), new InetSocketAddress(InetAddress.getLoopbackAddress(), 9));
  }

  @Test
  void anAttemptWithoutAConnectionTimesOut() {
    QuicSender sender =
        lab.sender(NO_RETRIES.withUnreachableTimeout(Duration.ofMillis(300)), LeaderSource.NONE);
    SendRequest request = lab.transfer(unreachableTarget(lab.serverKey));
    assertEquals(Submission.ACCEPTED, sender.submit(request));
    TpuLab.await(
        "the transaction to end as undelivered",
        () -> lab.events.endings(StopReason.UNDELIVERED) == 1);
    assertEquals(1, lab.events.losses(LossReason.NO_CONNECTION));
    assertFalse(String.join("", lab.events.lossDetails).isEmpty());
    assertCountersBalance(sender);
  }

  @Test
  void aFullQueueDropsNewAttempts() {
    QuicSender sender = lab.sender(NO_RETRIES.withWaiting(10), LeaderSource.NONE);
    for (int i = 0; i < 15; i++) {
      assertEquals(
          Submission.ACCEPTED, sender.submit(lab.transfer(unreachableTarget(lab.serverKey))));
    }
    assertEquals(5, lab.events.losses(LossReason.QUEUE_FULL));
    sender.close();
    assertCountersBalance(sender);
  }

  @Test
  void strictCertificateCheckingRejectsAnotherKey() {
    TpuServer server = lab.server();
    var wrongIdentityTarget = new TpuTarget(Keypair.generate().publicKey(), server.localAddress());
    SenderOptions strictOptions =
        NO_RETRIES.withUnreachableTimeout(Duration.ofMillis(500)).withAnyCertificate(_ -> false);
    QuicSender sender = lab.senderExpectingRefusal(lab.clientKey, strictOptions);
    assertEquals(Submission.ACCEPTED, sender.submit(lab.transfer(wrongIdentityTarget)));
    TpuLab.await("the connection failure", () -> lab.events.losses(LossReason.NO_CONNECTION) == 1);
    assertEquals(0, lab.received.count.get());
    assertTrue(
        lab.events.lossDetails.peek().contains("HANDSHAKE_FAILED"), lab.events.lossDetails::peek);
  }

  @Test
  void aRandomCertificateIsAcceptedByDefault() {
    TpuServer server = lab.server();
    var randomKeyTarget = new TpuTarget(Keypair.generate().publicKey(), server.localAddress());
    QuicSender sender = lab.sender(NO_RETRIES, LeaderSource.NONE);
    assertEquals(Submission.ACCEPTED, sender.submit(lab.transfer(randomKeyTarget)));
    TpuLab.await(
        "the delivery of the transaction", () -> lab.events.endings(StopReason.DELIVERED) == 1);
  }

  /// Firedancer generates a TLS key at each start; Agave uses its identity key.
  @Test
  void deliversToLeadersWithRandomAndIdentityKeys() {
    var identityKeyReceived = new TpuLab.Received();
    var randomKeyReceived = new TpuLab.Received();
    var identityKeyTarget =
        new TpuTarget(
            lab.serverKey.publicKey(),
            lab.server(lab.serverKey, identityKeyReceived).localAddress());
    var randomKeyTarget =
        new TpuTarget(
            Keypair.generate().publicKey(),
            lab.server(Keypair.generate(), randomKeyReceived).localAddress());
    QuicSender sender = lab.sender(NO_RETRIES, LeaderSource.NONE);
    for (int i = 0; i < 500; i++) {
      assertEquals(
          Submission.ACCEPTED, sender.submit(lab.transfer(identityKeyTarget, randomKeyTarget)));
    }
    TpuLab.await(
        "the delivery of 500 transactions", () -> lab.events.endings(StopReason.DELIVERED) == 500);
    assertEquals(500, identityKeyReceived.transactions.size());
    assertEquals(
        identityKeyReceived.transactions.keySet(), randomKeyReceived.transactions.keySet());
    assertEquals(1_000, lab.events.acknowledged.get());
    assertCountersBalance(sender);
  }

  @Test
  void reconnectsWhenALeaderRestarts() {
    TpuServer originalServer = lab.server();
    InetSocketAddress address = originalServer.localAddress();
    QuicSender sender =
        lab.sender(NO_RETRIES.withUnreachableTimeout(Duration.ofSeconds(20)), LeaderSource.NONE);
    assertEquals(Submission.ACCEPTED, sender.submit(lab.transfer(lab.target(originalServer))));
    TpuLab.await(
        "the delivery of the transaction", () -> lab.events.endings(StopReason.DELIVERED) == 1);
    originalServer.close();
    assertEquals(Submission.ACCEPTED, sender.submit(lab.transfer(lab.target(originalServer))));
    TpuServer restartedServer = lab.server(address, ServerLimits.DEFAULT, true);
    TpuLab.await(
        "the delivery to the restarted server",
        () -> lab.events.endings(StopReason.DELIVERED) == 2);
    assertEquals(1, restartedServer.connections());
    assertEquals(2, lab.received.count.get());
    assertCountersBalance(sender);
  }

  @Test
  void warmOpensConnectionsInAdvance() {
    TpuServer server = lab.server();
    QuicSender sender = lab.sender(NO_RETRIES, LeaderSource.NONE);
    sender.warm(List.of(lab.target(server)));
    TpuLab.await("the server to admit the connection", () -> server.connections() == 1);
    assertEquals(0, lab.received.count.get());
  }
}
