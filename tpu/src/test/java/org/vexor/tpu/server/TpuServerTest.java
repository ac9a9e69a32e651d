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
import org.vexor.tpu.send.LeaderSource;
import org.vexor.tpu.send.LossReason;
import org.vexor.tpu.send.QuicSender;
import org.vexor.tpu.send.SendRequest;
import org.vexor.tpu.send.SenderOptions;
import org.vexor.tpu.send.StopReason;
import org.vexor.tpu.send.Submission;

final class TpuServerTest {
  private static final SenderOptions NO_RETRIES =
      SenderOptions.DEFAULT.withRetryInterval(Duration.ZERO);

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
    QuicSender sender = lab.sender(NO_RETRIES, LeaderSource.NONE);
    sender.warm(List.of(lab.target(server)));
    TpuLab.await("the server to admit the connection", () -> server.connections() == 1);
    // Sign in advance, because slow signing would keep the client below the rate limit.
    List<SendRequest> transfers =
        Stream.generate(() -> lab.transfer(lab.target(server))).limit(60).toList();
    long startNs = System.nanoTime();
    for (SendRequest transfer : transfers) {
      assertEquals(Submission.ACCEPTED, sender.submit(transfer));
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
    QuicSender firstSender = lab.sender(NO_RETRIES, LeaderSource.NONE);
    firstSender.warm(List.of(lab.target(server)));
    TpuLab.await("the server to admit the connection", () -> server.connections() == 1);
    QuicSender secondSender =
        lab.senderExpectingRefusal(
            Keypair.generate(), NO_RETRIES.withUnreachableTimeout(Duration.ofMillis(600)));
    assertEquals(Submission.ACCEPTED, secondSender.submit(lab.transfer(lab.target(server))));
    TpuLab.await(
        "the connection refusal", () -> server.counters().count(ServerEvent.TOO_MANY) == 1);
    TpuLab.await("the transaction to end as undelivered", () -> lab.events.ended.size() == 1);
    assertEquals(1, lab.events.endings(StopReason.UNDELIVERED));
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
            lab.clientKey, NO_RETRIES.withUnreachableTimeout(Duration.ofMillis(600)));
    assertEquals(Submission.ACCEPTED, sender.submit(lab.transfer(lab.target(server))));
    TpuLab.await("the transaction to end as undelivered", () -> lab.events.ended.size() == 1);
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
    QuicSender sender = lab.sender(NO_RETRIES, LeaderSource.NONE);
    SendRequest transfer = lab.transfer(lab.target(server));
    var oversizedRequest =
        new SendRequest(
            transfer.signature(),
            new byte[1_233],
            SendRequest.NO_LIMIT,
            transfer.priority(),
            transfer.targets());
    assertEquals(Submission.ACCEPTED, sender.submit(oversizedRequest));
    TpuLab.await("the transaction to end", () -> lab.events.ended.size() == 1);
    assertEquals(1, server.counters().count(ServerEvent.TOO_LARGE));
    // Depending on timing, the sender first sees the connection close, the stopped stream or the
    // acknowledgement.
    assertEquals(
        1,
        lab.events.losses(LossReason.INVALID)
            + lab.events.losses(LossReason.STOPPED)
            + lab.events.endings(StopReason.DELIVERED));
    TpuLab.await(
        "the server to close the connection",
        () -> server.counters().count(ServerEvent.ENDED) == 1);
  }

  @Test
  void acceptsTheLargestTransactionByDefault() {
    TpuServer server = server(ServerLimits.DEFAULT, true);
    QuicSender sender = lab.sender(NO_RETRIES, LeaderSource.NONE);
    SendRequest transfer = lab.transfer(lab.target(server));
    byte[] largeTransaction = new byte[4_096];
    largeTransaction[4_095] = 1;
    assertEquals(
        Submission.ACCEPTED,
        sender.submit(
            new SendRequest(
                transfer.signature(),
                largeTransaction,
                SendRequest.NO_LIMIT,
                transfer.priority(),
                transfer.targets())));
    TpuLab.await(
        "the delivery of the transaction", () -> lab.events.endings(StopReason.DELIVERED) == 1);
    assertEquals(4_096, server.counters().bytes());
  }
}
