package org.vexor.node.cli.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.vexor.localnet.Localnet;
import org.vexor.node.cli.localnet.RunningLocalnet;
import org.vexor.serve.rpc.RpcServer;
import org.vexor.solana.Hash;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcUrl;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.testkit.Await;
import org.vexor.tpu.history.HistoryListener;
import org.vexor.tpu.history.Stage;
import org.vexor.tpu.landing.SendOptions;
import org.vexor.tpu.landing.SendRequest;
import org.vexor.tpu.landing.Submission;
import org.vexor.tpu.landing.TransactionSubmitter;
import org.vexor.tpu.send.LeaderPaths;

/// Tests [TransactionSubmitter], the transaction sender, when it gets its cluster data only from
/// RPC and sends to a localnet over QUIC. A transaction has "landed" when it is included in a
/// block, which its history records as the stage `SEEN`.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class LandingTest {
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  private final RunningLocalnet cluster = new RunningLocalnet();
  private final Localnet localnet = cluster.localnet();
  private final RpcClient client = clientOf(cluster.url());
  private final ClusterRpc rpc = new ClusterRpc(client);

  @AfterAll
  void closeCluster() {
    client.close();
    cluster.close();
  }

  /// Returns a client whose WebSocket is on the port of `url`.
  private static RpcClient clientOf(URI url) {
    RpcUrl node = RpcUrl.parse(url.toString()).withWebSocket("ws:" + url.getSchemeSpecificPart());
    return new RpcClient(List.of(node), Duration.ofSeconds(10));
  }

  private TransactionSubmitter startLanding() throws IOException {
    return startLanding(rpc, line -> {});
  }

  private TransactionSubmitter startLanding(ClusterRpc senderRpc, Consumer<String> warnings)
      throws IOException {
    cluster.awaitBlock();
    TransactionSubmitter submitter =
        new TransactionSubmitter(
            senderRpc,
            Optional.empty(),
            loops -> LeaderPaths.direct(loops, ANY_PORT, 1, Keypair.generate()),
            SendOptions.DEFAULT,
            HistoryListener.NONE,
            warnings);
    submitter.subscribeSlots();
    submitter.start();
    Await.until(submitter.service()::isConnected);
    return submitter;
  }

  @Test
  void reportsTheSlotOfEachLandedTransaction() throws Exception {
    try (TransactionSubmitter submitter = startLanding()) {
      List<Signature> signatures = submitTransfers(submitter, rpc);
      Await.until(() -> submitter.service().unconfirmedCount() == 0);
      for (Signature signature : signatures) {
        var story = submitter.service().history().find(signature).orElseThrow();
        assertEquals(Stage.SEEN, story.stage(), story.toString());
        assertEquals(
            localnet.view().slotOf(signature).orElseThrow(),
            story.inclusion().orElseThrow().slot());
      }
      LandingReport report = report(submitter, signatures);
      assertTrue(report.isSuccess());
      assertTrue(reportText(report).startsWith("20 transactions: 20 landed"), reportText(report));
      // Slot notifications must have arrived over the WebSocket.
      Await.until("a slot notification", () -> submitter.slotNotifications() > 0);
      assertDuplicatesAreReported(signatures.getFirst());
    }
  }

  /// Creates a report with two entries for one landed transaction. Both entries must count as
  /// duplicates: the first because it has landed, the second because it is repeated.
  private void assertDuplicatesAreReported(Signature landedSignature) throws Exception {
    try (TransactionSubmitter submitter = startLanding()) {
      LandingReport report = report(submitter, List.of(landedSignature, landedSignature));
      report.landedBefore(
          landedSignature,
          rpc.signatureStatuses(List.of(landedSignature)).getFirst().orElseThrow());
      assertTrue(report.isSuccess());
      assertTrue(reportText(report).contains("2 duplicates not sent"), reportText(report));
    }
  }

  private static LandingReport report(TransactionSubmitter submitter, List<Signature> signatures) {
    return new LandingReport(submitter.service().history(), signatures, Optional.of("confirmed"));
  }

  @Test
  void keepsSendingAndLogsDuringAnRpcOutage() throws Exception {
    Queue<String> warnings = new ConcurrentLinkedQueue<>();
    RpcServer failingServer = cluster.startRpcServer();
    try (RpcClient senderClient =
            clientOf(URI.create("http://127.0.0.1:" + failingServer.address().getPort()));
        TransactionSubmitter submitter =
            startLanding(new ClusterRpc(senderClient), warnings::add)) {
      failingServer.close();
      Await.until(() -> warnings.stream().anyMatch(line -> line.contains("RPC request failed")));
      Await.until(() -> warnings.stream().anyMatch(line -> line.contains("no new slot")));
      List<Signature> signatures = submitTransfers(submitter, rpc);
      Await.until(
          () ->
              signatures.stream()
                  .allMatch(signature -> localnet.view().slotOf(signature).isPresent()));
      assertEquals(
          20,
          submitter.service().unconfirmedCount(),
          "without RPC, all transactions must remain pending");
    }
  }

  private static String reportText(LandingReport report) {
    StringWriter text = new StringWriter();
    report.printText(new PrintWriter(text));
    return text.toString();
  }

  /// Submits 20 distinct transfers, each valid for the blockhash lifetime of 150 slots.
  private static List<Signature> submitTransfers(TransactionSubmitter submitter, ClusterRpc rpc)
      throws Exception {
    TransactionSigner payer = TransactionSigner.of(Keypair.generate());
    List<Signature> signatures = new ArrayList<>();
    var blockhash = rpc.latestBlockhash();
    for (int i = 1; i <= 20; i++) {
      Transaction transfer = transfer(payer, i, blockhash.blockhash());
      Signature signature = transfer.signatures().getFirst();
      assertEquals(
          Submission.ACCEPTED,
          submitter
              .service()
              .submit(SendRequest.of(signature, transfer.toByteArray(), blockhash.slot() + 150)));
      signatures.add(signature);
    }
    return signatures;
  }

  private static Transaction transfer(TransactionSigner payer, long lamports, Hash blockhash) {
    return Transaction.sign(
        new MessageBuilder(payer.pubkey())
            .add(SystemProgram.transfer(payer.pubkey(), payer.pubkey(), lamports))
            .buildLegacy(blockhash),
        List.of(payer));
  }
}
