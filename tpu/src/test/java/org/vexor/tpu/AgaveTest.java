package org.vexor.tpu;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Pubkey;
import org.vexor.testkit.AgavePeer;
import org.vexor.testkit.net.FreePorts;
import org.vexor.tpu.send.QuicSender;
import org.vexor.tpu.send.SenderOptions;
import org.vexor.tpu.send.TpuTarget;
import org.vexor.tpu.server.ServerEvent;
import org.vexor.tpu.server.ServerLimits;
import org.vexor.tpu.server.TpuServer;

/// Tests interoperability with Agave's TPU server and client.
@Tag("peer")
final class AgaveTest {
  private static final SenderOptions OPTIONS =
      SenderOptions.DEFAULT.withUnreachableTimeout(Duration.ofSeconds(20));
  private static final int TRANSACTIONS_PER_SECOND = 2_000;

  private final TpuLab lab = new TpuLab();

  @AfterEach
  void closeAll() {
    lab.close();
  }

  /// An Agave TPU server process, and the target at which it is reached.
  private record AgaveServer(AgavePeer peer, TpuTarget target) {
    private static AgaveServer start(int port, int seconds, String... extraArguments)
        throws Exception {
      var arguments = new ArrayList<String>();
      arguments.addAll(List.of("--bind", "127.0.0.1:" + port, "--seconds", "" + seconds));
      arguments.addAll(List.of("--unique", "--max-connections-per-minute", "1000"));
      arguments.addAll(List.of(extraArguments));
      AgavePeer peer = AgavePeer.start("tpu-server", arguments.toArray(String[]::new));
      Pubkey identity = Pubkey.fromBase58(AgavePeer.field(peer.await("listening"), "identity"));
      var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
      return new AgaveServer(peer, new TpuTarget(identity, address));
    }

    private void assertReceived(int transactions, long bytes) throws Exception {
      String finalReport = peer.await("\"final\"");
      assertEquals("" + transactions, AgavePeer.field(finalReport, "unique"), finalReport);
      assertEquals("" + bytes, AgavePeer.field(finalReport, "bytes"), finalReport);
    }
  }

  /// Returns the value of the server's `--stake` option that gives the test client 1 SOL of stake.
  private String stakeArgument() {
    return lab.clientKey.publicKey() + "=1000000000";
  }

  private List<TpuLab.Transfer> transfers(int count, TpuTarget target) {
    var transfers = new ArrayList<TpuLab.Transfer>();
    for (int i = 0; i < count; i++) {
      transfers.add(lab.transfer(target));
    }
    return transfers;
  }

  private void submitAtRate(QuicSender sender, List<TpuLab.Transfer> transfers, int perSecond) {
    long startNs = System.nanoTime();
    for (int i = 0; i < transfers.size(); i++) {
      lab.send(sender, transfers.get(i));
      long dueNs = startNs + i * (1_000_000_000L / perSecond);
      while (System.nanoTime() < dueNs) {
        LockSupport.parkNanos(dueNs - System.nanoTime());
      }
    }
  }

  private static long totalBytes(List<TpuLab.Transfer> transfers) {
    return transfers.stream().mapToLong(each -> each.transaction().length).sum();
  }

  @Test
  void everyTransactionOfAStakedClientArrives() throws Exception {
    AgaveServer server = AgaveServer.start(FreePorts.reserve(), 4, "--stake", stakeArgument());
    try (var _ = server.peer()) {
      List<TpuLab.Transfer> transfers = transfers(4_000, server.target());
      submitAtRate(lab.sender(OPTIONS), transfers, TRANSACTIONS_PER_SECOND);
      TpuLab.await(
          "the delivery of all transactions",
          () -> lab.events.acknowledged.get() == transfers.size());
      server.assertReceived(transfers.size(), totalBytes(transfers));
    }
  }

  /// Agave reads 200 transactions per second from an unstaked client; the rest wait for stream
  /// credit.
  @Test
  void everyTransactionOfAnUnstakedClientArrivesEventually() throws Exception {
    AgaveServer server = AgaveServer.start(FreePorts.reserve(), 5);
    try (var _ = server.peer()) {
      List<TpuLab.Transfer> transfers = transfers(500, server.target());
      submitAtRate(lab.sender(OPTIONS), transfers, TRANSACTIONS_PER_SECOND);
      TpuLab.await(
          "the delivery of all transactions",
          () -> lab.events.acknowledged.get() == transfers.size());
      server.assertReceived(transfers.size(), totalBytes(transfers));
    }
  }

  @Test
  void reconnectsAfterAServerRestart() throws Exception {
    int port = FreePorts.reserve();
    QuicSender sender = lab.sender(OPTIONS.withAckTimeout(Duration.ofSeconds(1)));
    AgaveServer originalServer = AgaveServer.start(port, 20, "--stake", stakeArgument());
    List<TpuLab.Transfer> transfersBeforeRestart = transfers(100, originalServer.target());
    try (var _ = originalServer.peer()) {
      submitAtRate(sender, transfersBeforeRestart, TRANSACTIONS_PER_SECOND);
      TpuLab.await(
          "the delivery of the transfers submitted before the restart",
          () -> lab.events.acknowledged.get() == transfersBeforeRestart.size());
      originalServer.peer().kill();
    }
    List<TpuLab.Transfer> transfersAfterRestart = transfers(100, originalServer.target());
    submitAtRate(sender, transfersAfterRestart, TRANSACTIONS_PER_SECOND);
    AgaveServer restartedServer = AgaveServer.start(port, 5, "--stake", stakeArgument());
    try (var _ = restartedServer.peer()) {
      TpuLab.await(
          "the delivery of the transfers submitted during the restart",
          () ->
              lab.events.acknowledged.get()
                  == transfersBeforeRestart.size() + transfersAfterRestart.size());
      restartedServer.assertReceived(
          transfersAfterRestart.size(), totalBytes(transfersAfterRestart));
    }
  }

  /// The server allows one connection per identity, and closes a second one with close code 4
  /// (`too_many`).
  @Test
  void backsOffAtTheConnectionLimit() throws Exception {
    AgaveServer server =
        AgaveServer.start(
            FreePorts.reserve(), 3, "--stake", stakeArgument(), "--max-connections-per-peer", "1");
    try (var _ = server.peer()) {
      List<TpuLab.Transfer> transfers = transfers(2, server.target());
      QuicSender firstSender = lab.sender(OPTIONS);
      lab.send(firstSender, transfers.getFirst());
      TpuLab.await("the delivery by the first sender", () -> lab.events.acknowledged.get() == 1);
      QuicSender secondSender = lab.sender(OPTIONS.withUnreachableTimeout(Duration.ofMillis(800)));
      lab.send(secondSender, transfers.getLast());
      TpuLab.await(
          "the second sender's transaction to end as undelivered",
          () -> lab.events.failed.get() == 1);
      assertTrue(
          lab.events.lossDetails.stream().anyMatch(each -> each.contains("too_many")),
          lab.events.lossDetails::toString);
      server.assertReceived(1, transfers.getFirst().transaction().length);
    }
  }

  @Test
  void agavesClientDeliversEverythingToOurServer() throws Exception {
    TpuServer server =
        lab.server(TpuLab.anyPort(), ServerLimits.DEFAULT.withRates(500_000, 10_000), false);
    try (AgavePeer client =
        AgavePeer.start(
            "tpu-client",
            "--target",
            "127.0.0.1:" + server.localAddress().getPort(),
            "--rate",
            "" + TRANSACTIONS_PER_SECOND,
            "--count",
            "2000",
            "--seconds",
            "10")) {
      String finalReport = client.await("\"final\"");
      assertEquals("2000", AgavePeer.field(finalReport, "sent"), finalReport);
      TpuLab.await("the delivery of all transactions", () -> lab.received.count.get() == 2_000);
      assertEquals(2_000, lab.received.transactions.size());
      assertEquals(2_000, server.counters().count(ServerEvent.RECEIVED));
      // Each transaction that the Agave client sends has 215 bytes.
      assertTrue(lab.received.transactions.values().stream().allMatch(each -> each.length == 215));
    }
  }
}
