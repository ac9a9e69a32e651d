package org.vexor.examples;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.Main;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.NodeListener;
import org.vexor.runtime.VexorNode;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.crypto.KeypairFile;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.testkit.Await;
import org.vexor.tpu.ClusterSender;
import org.vexor.tpu.history.Sighting;
import org.vexor.tpu.history.TransactionOutcome;
import org.vexor.tpu.history.TransactionStory;
import org.vexor.tpu.landing.SendOptions;
import org.vexor.turbine.block.BlockSummary;

/// Runs the examples that send transactions against `vexor localnet`.
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SendersTest {
  private static final long SOL = 1_000_000_000;

  private final Keypair payer = Keypair.generate();
  private final Pubkey to = Keypair.generate().publicKey();
  private Path key;
  private ChildProcess cluster;
  private String url;
  private ClusterRpc rpc;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    key = directory.resolve("payer.json");
    KeypairFile.write(key, payer, false);
    // Slow enough for busy machines.
    cluster = ChildProcess.start(Main.class, "localnet", "--nodes=2", "--tps=0", "--slot-ms=500");
    url = "http://127.0.0.1:" + cluster.port("//127.0.0.1");
    rpc = new ClusterRpc(new RpcClient(URI.create(url), Duration.ofSeconds(20)));
    for (int attempt = 0; rpc.balance(payer.publicKey()) == 0; attempt++) {
      if (attempt % 200
          == 0) { // retry, since the last airdrop may have expired while the machine was stalled
        rpc.client().call("requestAirdrop", payer.publicKey().toString(), SOL);
      }
      LockSupport.parkNanos(50_000_000);
    }
  }

  @AfterAll
  void stop() {
    rpc.client().close();
    cluster.close();
  }

  @Test
  void aTransferLands() throws Exception {
    try (var sender = ChildProcess.start(SendTransfer.class, url, key, to)) {
      assertTrue(sender.line("slot").startsWith("succeeded in slot "));
      sender.assertEndsQuietly();
    }
    assertTrue(rpc.balance(to) >= 1_000_000);
  }

  @Test
  void anEmbeddedNodePrintsFinalizedTransactions(@TempDir Path ledger) throws Exception {
    String entrypoint = rpc.client().call("getClusterNodes").path(0).path("gossip").asText();
    try (var node = ChildProcess.start(EmbeddedNode.class, entrypoint, url, ledger)) {
      var line = new FutureTask<>(() -> node.line("["));
      Thread.startVirtualThread(line);
      List<String> sent = new ArrayList<>();
      while (!line.isDone()) {
        sent.add(
            rpc.client()
                .call("requestAirdrop", Keypair.generate().publicKey().toString(), SOL)
                .asText());
        Thread.sleep(500);
      }
      assertTrue(sent.stream().anyMatch(line.get()::contains), line.get());
    }
  }

  @Test
  void aNodeSendsWithItsOwnBlockhashAndSeesTheLandingInItsBlocks() throws Exception {
    var blocks = new CountDownLatch(12);
    NodeConfig config =
        NodeConfig.builder()
            .entrypoint(rpc.client().call("getClusterNodes").path(0).path("gossip").asText())
            .rpc(url)
            .tvuBind("127.0.0.1:0")
            .warmUp(Optional.empty())
            .sender(SendOptions.DEFAULT)
            .listener(
                new NodeListener() {
                  @Override
                  public void finished(BlockSummary block) {
                    blocks.countDown();
                  }
                })
            .build();
    try (VexorNode node = VexorNode.start(config)) {
      Hash fromRpc = node.recentBlockhash();
      blocks.await();
      Await.until(() -> !node.recentBlockhash().equals(fromRpc));
      node.sender().close(); // has no effect
      var message =
          new MessageBuilder(payer.publicKey())
              .add(SystemProgram.transfer(payer.publicKey(), to, 4_000_000))
              .buildLegacy(node.recentBlockhash());
      TransactionStory story =
          node.sender().send(Transaction.sign(message, List.of(TransactionSigner.of(payer)))).get();
      assertInstanceOf(TransactionOutcome.Succeeded.class, story.outcome());
      assertEquals(Sighting.Via.TURBINE, story.inclusion().orElseThrow().via());
    }
  }

  @Test
  void aTransferOfSavaLands() throws Exception {
    try (var sender = ChildProcess.start(SavaTransfer.class, url, key, to)) {
      assertTrue(sender.line("[").contains(" Succeeded[slot="));
      sender.assertEndsQuietly();
    }
  }

  @Test
  void clusterSenderDoesNotLeak() throws Exception {
    try (var sender = ChildProcess.start(OpenAndClose.class, "ClusterSender", url)) {
      LeavesNothingTest.assertNoLeaks(
          sender, "landing", "landing-rpc", "tpu-client", "vexor-http-client");
    }
  }

  @Test
  void threadsMayShareASavaSigner() {
    var shared = Sava.signer(Sava.signer(payer));
    List<byte[]> messages = IntStream.range(0, 200).mapToObj(byte[]::new).toList();
    assertEquals(
        messages.stream().map(TransactionSigner.of(payer)::sign).toList(),
        messages.parallelStream().map(shared::sign).toList());
  }

  @Test
  void savaSignsAndParsesVexorTransactions() {
    var signer = Sava.signer(Sava.signer(payer));
    var message =
        new MessageBuilder(payer.publicKey())
            .add(SystemProgram.transfer(payer.publicKey(), to, 7))
            .buildLegacy(Hash.ZERO);
    Transaction transaction = Transaction.sign(message, List.of(signer));
    var read = Sava.transaction(transaction);
    assertEquals(transaction.signatures().getFirst().toString(), read.id());
    assertEquals(payer.publicKey(), Sava.key(read.feePayer()));
    assertEquals(to, Sava.key(read.parseLegacyInstructions()[0].accounts().getLast().publicKey()));
  }

  @Test
  void aTransactionWithAnInvalidSignatureIsRejectedBeforeAndAfterTheValidOneLands()
      throws Exception {
    var message =
        new MessageBuilder(payer.publicKey())
            .add(SystemProgram.transfer(payer.publicKey(), to, 2_000_000))
            .buildLegacy(rpc.latestBlockhash().blockhash());
    Transaction valid = Transaction.sign(message, List.of(TransactionSigner.of(payer)));
    byte[] forged = valid.toByteArray();
    forged[forged.length - 1] ^= 1;
    try (var sender = ClusterSender.connect(url)) {
      assertInstanceOf(TransactionOutcome.Rejected.class, sender.sendAndConfirm(forged).get());
      assertTrue(sender.service().history().find(valid.signatures().getFirst()).isEmpty());
      assertInstanceOf(TransactionOutcome.Succeeded.class, sender.sendAndConfirm(valid).get());
      assertInstanceOf(TransactionOutcome.Rejected.class, sender.sendAndConfirm(forged).get());
      assertInstanceOf(TransactionOutcome.Rejected.class, sender.send(forged).get().outcome());
    }
    Path file = Files.write(key.resolveSibling("forged"), Base64.getEncoder().encode(forged));
    try (var command = ChildProcess.start(Main.class, "send", file, "--rpc", url)) {
      assertTrue(command.line("signature").contains("has an invalid signature"));
      assertEquals(2, command.process().waitFor());
    }
  }

  @Test
  void closeWaitsForACallbackWithoutInterruptingIt() throws Exception {
    var message =
        new MessageBuilder(payer.publicKey())
            .add(SystemProgram.transfer(payer.publicKey(), to, 3_000_000))
            .buildLegacy(rpc.latestBlockhash().blockhash());
    var began = new CountDownLatch(1);
    var finished = new AtomicBoolean();
    try (var sender = ClusterSender.connect(url)) {
      var _ =
          sender
              .sendAndConfirm(Transaction.sign(message, List.of(TransactionSigner.of(payer))))
              .thenRun(
                  () -> {
                    began.countDown();
                    assertDoesNotThrow(() -> Thread.sleep(1_000));
                    finished.set(true);
                  });
      began.await();
    }
    assertTrue(finished.get());
  }
}
