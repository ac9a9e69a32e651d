package org.vexor.tpu.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.vexor.solana.crypto.Keypair;
import org.vexor.tpu.TpuLab;
import org.vexor.tpu.send.LossReason;
import org.vexor.tpu.send.QuicSender;
import org.vexor.tpu.send.SenderOptions;

final class TpuServerTest {
  private final TpuLab lab = new TpuLab();

  @AfterEach
  void closeAll() {
    lab.close();
  }

  private TpuServer server(ServerLimits limits, boolean staked) {
    return lab.server(TpuLab.anyPort(), limits, staked);
  }

  /// An unstaked client may send 20 transactions per 100 ms throttling window (200 per second), so
  /// 60 transactions must wait for a new window at least twice.
  @Test
  void throttlesAnUnstakedClient() {
    TpuServer server = server(ServerLimits.DEFAULT, false);
    QuicSender sender = lab.sender(SenderOptions.DEFAULT);
    sender.warm(List.of(lab.target(server)));
    TpuLab.await("the server to admit the connection", () -> server.connections() == 1);
    // Sign in advance, because slow signing would keep the client below the rate limit.
    List<TpuLab.Transfer> transfers =
        Stream.generate(() -> lab.transfer(lab.target(server))).limit(60).toList();
    long startNs = System.nanoTime();
    for (TpuLab.Transfer transfer : transfers) {
      lab.send(sender, transfer);
    }
    TpuLab.await("60 received transactions", () -> lab.received.count.get() == 60);
    long elapsedNs = System.nanoTime() - startNs;
    assertTrue(
        elapsedNs >= Quota.WINDOW_NS,
        () -> "throttling must delay the transactions, but they took only " + elapsedNs + " ns");
    assertTrue(server.counters().count(ServerEvent.THROTTLED) >= 2);
    assertEquals(1, server.counters().count(ServerEvent.UNSTAKED));
    assertEquals(0, lab.received.origins.peek().stake());
  }

  @Test
  void limitsConnectionsPerAddress() {
    TpuServer server = server(ServerLimits.DEFAULT.withConnectionsPerPeer(1, 1), false);
    QuicSender firstSender = lab.sender(SenderOptions.DEFAULT);
    firstSender.warm(List.of(lab.target(server)));
    TpuLab.await("the server to admit the connection", () -> server.connections() == 1);
    QuicSender secondSender =
        lab.senderExpectingRefusal(
            Keypair.generate(),
            SenderOptions.DEFAULT.withUnreachableTimeout(Duration.ofMillis(600)));
    lab.send(secondSender, lab.transfer(lab.target(server)));
    TpuLab.await(
        "the connection refusal", () -> server.counters().count(ServerEvent.TOO_MANY) == 1);
    TpuLab.await(
        "the transaction to end as undelivered",
        () -> lab.events.failed.get() + lab.events.acknowledged.get() == 1);
    assertEquals(1, lab.events.failed.get());
    assertTrue(
        lab.events.lossDetails.stream().anyMatch(detail -> detail.contains("too_many")),
        lab.events.lossDetails::toString);
    assertEquals(
        1,
        server.counters().count(ServerEvent.TOO_MANY),
        "the sender must back off before reconnecting");
  }

  @Test
  void refusesUnstakedClientsIfTheirLimitIsZero() {
    TpuServer server =
        server(
            new ServerLimits(
                new ServerLimits.Connections(0, 16, 8),
                ServerLimits.DEFAULT.handshakes(),
                ServerLimits.DEFAULT.rates(),
                ServerLimits.DEFAULT.streams(),
                ServerLimits.DEFAULT.transactionBytes()),
            false);
    QuicSender sender =
        lab.senderExpectingRefusal(
            lab.clientKey, SenderOptions.DEFAULT.withUnreachableTimeout(Duration.ofMillis(600)));
    lab.send(sender, lab.transfer(lab.target(server)));
    TpuLab.await(
        "the transaction to end as undelivered",
        () -> lab.events.failed.get() + lab.events.acknowledged.get() == 1);
    assertEquals(1, server.counters().count(ServerEvent.DISALLOWED));
    assertEquals(0, lab.received.count.get());
  }

  /// The server closes the connection with the QUIC application close code for an invalid stream,
  /// and the sender does not resend the transaction.
  @Test
  void aTransactionThatIsTooLargeEndsItsConnection() {
    ServerLimits base = ServerLimits.DEFAULT;
    TpuServer server =
        server(
            new ServerLimits(
                base.connections(), base.handshakes(), base.rates(), base.streams(), 1_232),
            true);
    QuicSender sender = lab.sender(SenderOptions.DEFAULT);
    lab.send(sender, lab.transfer(lab.target(server)).withSize(1_233));
    TpuLab.await(
        "the transaction to end",
        () -> lab.events.failed.get() + lab.events.acknowledged.get() == 1);
    assertEquals(1, server.counters().count(ServerEvent.TOO_LARGE));
    // Depending on timing, the sender first sees the connection close, the stopped stream or the
    // acknowledgement.
    assertEquals(
        1,
        lab.events.losses(LossReason.INVALID)
            + lab.events.losses(LossReason.STOPPED)
            + lab.events.acknowledged.get());
    TpuLab.await(
        "the server to close the connection",
        () -> server.counters().count(ServerEvent.ENDED) == 1);
  }

  @Test
  void acceptsTheLargestTransactionByDefault() {
    TpuServer server = server(ServerLimits.DEFAULT, true);
    QuicSender sender = lab.sender(SenderOptions.DEFAULT);
    lab.send(sender, lab.transfer(lab.target(server)).withSize(4_096));
    TpuLab.await("the delivery of the transaction", () -> lab.events.acknowledged.get() == 1);
    assertEquals(4_096, server.counters().bytes());
  }
}
