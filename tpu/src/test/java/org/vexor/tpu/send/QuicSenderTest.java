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
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.vexor.solana.crypto.Keypair;
import org.vexor.tpu.TpuLab;
import org.vexor.tpu.server.ServerLimits;
import org.vexor.tpu.server.TpuServer;

final class QuicSenderTest {
  private final TpuLab lab = new TpuLab();

  @AfterEach
  void closeAll() {
    lab.close();
  }

  private static long sum(Stream<Long> counts) {
    return counts.mapToLong(Long::longValue).sum();
  }

  /// Waits until the counters account for every queued attempt.
  private static void assertCountersBalance(QuicSender sender) {
    SenderCounters counters = sender.counters();
    TpuLab.await("all attempts to end", () -> counters.inProgress() == 0);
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
    QuicSender sender = lab.sender(SenderOptions.DEFAULT);
    var requests = new ArrayList<TpuLab.Transfer>();
    for (int i = 0; i < 3_000; i++) {
      requests.add(lab.transfer(lab.target(server)));
    }
    requests.forEach(request -> lab.send(sender, request));
    TpuLab.await(
        "the delivery of all transactions", () -> lab.events.acknowledged.get() == requests.size());
    assertEquals(requests.size(), lab.received.count.get());
    for (TpuLab.Transfer request : requests) {
      assertArrayEquals(request.transaction(), lab.received.transactions.get(request.signature()));
    }
    assertEquals(lab.clientKey.publicKey(), lab.received.origins.peek().identity().orElseThrow());
    assertEquals(requests.size(), lab.events.sent.get());
    assertCountersBalance(sender);
  }

  @Test
  void aLinkRespondsWithItsHandshakeAndItsAcknowledgementsUntilItCloses() {
    TpuServer server = lab.server();
    QuicSender sender = lab.sender(SenderOptions.DEFAULT);
    TpuTarget target = lab.target(server);
    Supplier<LeaderLink> link = () -> sender.link(target).orElseThrow();
    sender.warm(List.of(target));
    TpuLab.await("the handshake", () -> link.get().receivedNs().isPresent());
    assertEquals(OptionalLong.empty(), link.get().acknowledgedNs());

    long sentNs = System.nanoTime();
    lab.send(sender, lab.transfer(target));
    TpuLab.await(
        "the acknowledgement", () -> link.get().acknowledgedNs().orElse(sentNs) - sentNs > 0);

    server.close();
    TpuLab.await(
        "the loss of the connection",
        () -> {
          lab.send(sender, lab.transfer(target));
          return link.get().acknowledgedNs().isEmpty();
        });
  }

  private static TpuTarget unreachableTarget(Keypair key) {
    return new TpuTarget(
        key.publicKey(), new InetSocketAddress(InetAddress.getLoopbackAddress(), 9));
  }

  @Test
  void anAttemptWithoutAConnectionTimesOut() {
    QuicSender sender =
        lab.sender(SenderOptions.DEFAULT.withUnreachableTimeout(Duration.ofMillis(300)));
    TpuLab.Transfer request = lab.transfer(unreachableTarget(lab.serverKey));
    lab.send(sender, request);
    TpuLab.await("the transaction to end as undelivered", () -> lab.events.failed.get() == 1);
    assertEquals(1, lab.events.losses(LossReason.NO_CONNECTION));
    assertFalse(String.join("", lab.events.lossDetails).isEmpty());
    assertCountersBalance(sender);
  }

  @Test
  void aFullQueueDropsNewAttempts() {
    QuicSender sender = lab.sender(SenderOptions.DEFAULT.withWaiting(10));
    for (int i = 0; i < 15; i++) {
      lab.send(sender, lab.transfer(unreachableTarget(lab.serverKey)));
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
        SenderOptions.DEFAULT
            .withUnreachableTimeout(Duration.ofMillis(500))
            .withAnyCertificate(_ -> false);
    QuicSender sender = lab.senderExpectingRefusal(lab.clientKey, strictOptions);
    lab.send(sender, lab.transfer(wrongIdentityTarget));
    TpuLab.await("the connection failure", () -> lab.events.losses(LossReason.NO_CONNECTION) == 1);
    assertEquals(0, lab.received.count.get());
    assertTrue(
        lab.events.lossDetails.peek().contains("HANDSHAKE_FAILED"), lab.events.lossDetails::peek);
  }

  @Test
  void aRandomCertificateIsAcceptedByDefault() {
    TpuServer server = lab.server();
    var randomKeyTarget = new TpuTarget(Keypair.generate().publicKey(), server.localAddress());
    QuicSender sender = lab.sender(SenderOptions.DEFAULT);
    lab.send(sender, lab.transfer(randomKeyTarget));
    TpuLab.await("the delivery of the transaction", () -> lab.events.acknowledged.get() == 1);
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
    QuicSender sender = lab.sender(SenderOptions.DEFAULT);
    for (int i = 0; i < 500; i++) {
      lab.send(sender, lab.transfer(identityKeyTarget, randomKeyTarget));
    }
    TpuLab.await("the delivery of 500 transactions", () -> lab.events.acknowledged.get() == 1_000);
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
        lab.sender(SenderOptions.DEFAULT.withUnreachableTimeout(Duration.ofSeconds(20)));
    lab.send(sender, lab.transfer(lab.target(originalServer)));
    TpuLab.await("the delivery of the transaction", () -> lab.events.acknowledged.get() == 1);
    originalServer.close();
    lab.send(sender, lab.transfer(lab.target(originalServer)));
    TpuServer restartedServer = lab.server(address, ServerLimits.DEFAULT, true);
    TpuLab.await("the delivery to the restarted server", () -> lab.events.acknowledged.get() == 2);
    assertEquals(1, restartedServer.connections());
    assertEquals(2, lab.received.count.get());
    assertCountersBalance(sender);
  }

  @Test
  void warmOpensConnectionsInAdvance() {
    TpuServer server = lab.server();
    QuicSender sender = lab.sender(SenderOptions.DEFAULT);
    sender.warm(List.of(lab.target(server)));
    TpuLab.await("the server to admit the connection", () -> server.connections() == 1);
    assertEquals(0, lab.received.count.get());
  }

  @Test
  void aClosedSenderLosesEveryAttempt() {
    QuicSender sender = lab.sender(SenderOptions.DEFAULT);
    lab.send(sender, lab.transfer(unreachableTarget(lab.serverKey)));
    sender.close();
    lab.send(sender, lab.transfer(unreachableTarget(lab.serverKey)));
    assertEquals(2, lab.events.losses(LossReason.CLOSED));
    assertCountersBalance(sender);
  }
}
