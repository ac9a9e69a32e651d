package org.vexor.tpu.landing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.quic.PortLoops;
import org.vexor.solana.Hash;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.testkit.Await;
import org.vexor.tpu.ClusterSender;
import org.vexor.tpu.history.HistoryListener;
import org.vexor.tpu.history.Stage;
import org.vexor.tpu.history.TransactionOutcome;
import org.vexor.tpu.history.TransactionStory;
import org.vexor.tpu.send.LeaderPaths;
import org.vexor.tpu.send.TpuTarget;
import org.vexor.tpu.server.ServerLimits;
import org.vexor.tpu.server.Stakes;
import org.vexor.tpu.server.TpuServer;

/// Tests transaction sending with an RPC provider that often returns faulty responses.
final class FaultyProviderTest {
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  @Test
  void everyTransferReachesTheLeaderAndIsSeen() throws Exception {
    Set<Signature> received = ConcurrentHashMap.newKeySet();
    try (PortLoops loops =
            PortLoops.start("leader", 1, () -> PacketEngines.local(EngineOptions.DEFAULT));
        TpuServer server =
            TpuServer.start(
                loops,
                ANY_PORT,
                1,
                Keypair.generate(),
                ServerLimits.DEFAULT,
                Stakes.NONE,
                (transaction, _) -> {
                  byte[] bytes = new byte[1 + Signature.LENGTH];
                  transaction.get(bytes);
                  received.add(Signature.of(bytes, 1));
                });
        FaultyProvider provider =
            new FaultyProvider(
                new TpuTarget(Keypair.generate().publicKey(), server.localAddress()));
        RpcClient client = new RpcClient(provider.url(), Duration.ofSeconds(5));
        TransactionSubmitter submitter =
            new TransactionSubmitter(
                new ClusterRpc(client),
                Optional.empty(),
                clientLoops -> LeaderPaths.direct(clientLoops, ANY_PORT, 1, Keypair.generate()),
                SendOptions.DEFAULT,
                HistoryListener.NONE,
                _ -> {})) {
      submitter.start();
      Await.until("a leader is known", () -> !submitter.service().plan().targets().isEmpty());
      TransactionSigner payer = TransactionSigner.of(Keypair.generate());
      while (!provider.hasInjectedEveryFault() || received.size() < 50) {
        Transaction transfer = transfer(payer, received.size());
        Signature signature = transfer.signatures().getFirst();
        assertEquals(
            Submission.ACCEPTED,
            submitter.service().submit(SendRequest.of(signature, transfer.toByteArray(), 9_999)));
        Await.until("the transaction reaches the leader", () -> received.contains(signature));
        provider.markLanded(signature);
        LockSupport.parkNanos(20_000_000);
      }
      Await.until(
          "the provider reports that the transactions landed",
          () -> submitter.service().unconfirmedCount() == 0);
      received.forEach(
          receivedSignature ->
              assertEquals(
                  Stage.SEEN,
                  submitter.service().history().find(receivedSignature).orElseThrow().stage()));
    }
  }

  @Test
  void anUncaughtExceptionFailsEveryPendingFuture() throws Exception {
    var unreachableAddress = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    Set<Thread> existingThreads = Thread.getAllStackTraces().keySet();
    try (var provider =
            new FaultyProvider(new TpuTarget(Keypair.generate().publicKey(), unreachableAddress));
        var sender = ClusterSender.connect(provider.url().toString())) {
      TransactionSigner payer = TransactionSigner.of(Keypair.generate());
      CompletableFuture<TransactionStory> pending = sender.send(transfer(payer, 1));
      var cause = new IllegalStateException("simulated thread failure");
      Thread.getAllStackTraces().keySet().stream()
          .filter(
              thread -> thread.getName().equals("landing-rpc") && !existingThreads.contains(thread))
          .forEach(thread -> thread.getUncaughtExceptionHandler().uncaughtException(thread, cause));
      for (var future : List.of(pending, sender.send(transfer(payer, 2)))) {
        var failure = assertThrows(CompletionException.class, () -> future.getNow(null));
        assertEquals(cause, Objects.requireNonNull(failure.getCause()).getCause());
      }
      assertEquals(0, sender.service().unconfirmedCount());
    }
  }

  @Test
  void aRefusedResubmissionLeavesTheOutcomeUnknown() throws Exception {
    var unreachableAddress = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    try (var provider =
        new FaultyProvider(new TpuTarget(Keypair.generate().publicKey(), unreachableAddress))) {
      var sender = ClusterSender.connect(provider.url().toString());
      Transaction transfer = transfer(TransactionSigner.of(Keypair.generate()), 1);
      var first = sender.sendAndConfirm(transfer);
      sender.close();
      assertInstanceOf(TransactionOutcome.Unknown.class, first.get());
      assertInstanceOf(TransactionOutcome.Unknown.class, sender.sendAndConfirm(transfer).get());
    }
  }

  static Transaction transfer(TransactionSigner payer, long lamports) {
    return Transaction.sign(
        new MessageBuilder(payer.pubkey())
            .add(SystemProgram.transfer(payer.pubkey(), payer.pubkey(), lamports))
            .buildLegacy(Hash.ZERO),
        List.of(payer));
  }
}
