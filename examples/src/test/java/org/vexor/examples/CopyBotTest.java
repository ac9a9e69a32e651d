package org.vexor.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.Main;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.crypto.KeypairFile;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.testkit.Await;
import org.vexor.tpu.ClusterSender;
import org.vexor.tpu.history.TransactionOutcome;

/// Runs [CopyBot] against a localnet that aborts blocks, so that triggers arrive twice.
@Timeout(300)
final class CopyBotTest {
  private static final long AMOUNT = 1_000_000;

  @Test
  void aTriggerThatArrivesAgainIsAnsweredOnce(@TempDir Path directory) throws Exception {
    Keypair payer = Keypair.generate();
    var wallet = TransactionSigner.of(Keypair.generate());
    Path key = directory.resolve("payer.json");
    KeypairFile.write(key, payer, false);
    Path wallets = Files.writeString(directory.resolve("wallets.txt"), wallet.pubkey() + "\n");
    try (var cluster =
        ChildProcess.start(
            Main.class, "localnet", "--nodes=2", "--tps=0", "--slot-ms=500", "--abort-every=2")) {
      String url = "http://127.0.0.1:" + cluster.port("//127.0.0.1");
      try (var sender = ClusterSender.connect(url)) {
        ClusterRpc rpc = sender.rpc();
        for (Pubkey account : List.of(payer.publicKey(), wallet.pubkey())) {
          rpc.client().call("requestAirdrop", account.toString(), 10_000 * AMOUNT);
          Await.until("an airdrop", () -> rpc.balance(account) > 0);
        }
        String entrypoint = rpc.client().call("getClusterNodes").path(0).path("gossip").asText();
        Map<Pubkey, CompletableFuture<TransactionOutcome>> triggers = new HashMap<>();
        try (var bot = ChildProcess.start(CopyBot.class, entrypoint, url, key, wallets)) {
          var skip =
              new FutureTask<>(
                  () ->
                      List.of(bot.line("Succeeded"), bot.line("Retraction"), bot.line("skipped")));
          Thread.startVirtualThread(skip);
          while (!skip.isDone()) {
            Pubkey to = Keypair.generate().publicKey();
            var message =
                new MessageBuilder(wallet.pubkey())
                    .add(SystemProgram.transfer(wallet.pubkey(), to, AMOUNT))
                    .buildLegacy(rpc.latestBlockhash().blockhash());
            triggers.put(to, sender.sendAndConfirm(Transaction.sign(message, List.of(wallet))));
            Thread.sleep(200);
          }
          skip.get();
          triggers.values().forEach(CompletableFuture::join);
        }
        long most = 0;
        for (Pubkey to : triggers.keySet()) {
          most = Math.max(most, rpc.balance(to));
        }
        assertEquals(2 * AMOUNT, most, "a trigger and one answer");
      }
    }
  }
}
