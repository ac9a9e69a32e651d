package org.vexor.node.cli.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.localnet.LocalnetRules;
import org.vexor.node.cli.CliRun;
import org.vexor.node.cli.localnet.RunningLocalnet;
import org.vexor.solana.Hash;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;

/// Tests `vexor send` against a localnet.
final class SendCommandTest {
  private static Transaction transfer(Hash blockhash) {
    return transfer(TransactionSigner.of(Keypair.generate()), 1, blockhash);
  }

  private static Transaction transfer(TransactionSigner payer, long lamports, Hash blockhash) {
    return Transaction.sign(
        new MessageBuilder(payer.pubkey())
            .add(SystemProgram.transfer(payer.pubkey(), payer.pubkey(), lamports))
            .buildLegacy(blockhash),
        List.of(payer));
  }

  private static Hash blockhash(RunningLocalnet cluster) throws Exception {
    try (RpcClient client = new RpcClient(cluster.url(), Duration.ofSeconds(10))) {
      return new ClusterRpc(client).latestBlockhash().blockhash();
    }
  }

  @Test
  void withGossipOnlyItSendsToAllValidatorsButCannotConfirm() throws Exception {
    try (RunningLocalnet cluster = RunningLocalnet.withIpEcho(LocalnetRules.DEFAULT)) {
      cluster.awaitBlock();
      Transaction transfer = transfer(blockhash(cluster));
      Signature signature = transfer.signatures().getFirst();
      CliRun run =
          CliRun.of(
              "send",
              "--entrypoint",
              cluster.localnet().entrypoint().toString(),
              Base64.getEncoder().encodeToString(transfer.toByteArray()));
      assertEquals(1, run.exitCode(), () -> run.out() + run.err());
      // Each of the localnet's three validators must acknowledge the transaction.
      assertEquals(
          3,
          run.out().lines().filter(line -> line.startsWith("acknowledged ")).count(),
          () -> run.out() + run.err());
      assertTrue(run.err().contains("cannot confirm the transactions"), run.err());
      cluster.awaitBlockWith(signature);
    }
  }

  @Test
  void inclusionInABlockIsNotSuccess(@TempDir Path directory) throws Exception {
    try (RunningLocalnet cluster = RunningLocalnet.withIpEcho(LocalnetRules.DEFAULT);
        RpcClient client = new RpcClient(cluster.url(), Duration.ofSeconds(10))) {
      cluster.awaitBlock();
      Path schedule =
          Files.writeString(
              directory.resolve("schedule.json"), client.call("getLeaderSchedule").toString());
      CliRun run =
          CliRun.of(
              "send",
              "--entrypoint=" + cluster.localnet().entrypoint(),
              "--leader-schedule=" + schedule,
              Base64.getEncoder().encodeToString(transfer(blockhash(cluster)).toByteArray()));
      assertTrue(run.err().contains("are in blocks, but may have failed"), run::toString);
      assertEquals(1, run.exitCode());
    }
  }

  @Test
  void configCheckWarnsOfATableWithoutAnRpcNode(@TempDir Path directory) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("vexor.toml"), "[send]\nentrypoint = ['127.0.0.1:1']\n");
    CliRun run = CliRun.of("config", "check", file.toString());
    assertEquals(0, run.exitCode(), run::toString);
    assertTrue(run.toString().contains("exits with 1"), run::toString);
  }

  @Test
  void sendsNothingIfALaterTransactionFailsPreflight() throws Exception {
    try (RunningLocalnet cluster = new RunningLocalnet(LocalnetRules.DEFAULT.withAccounts());
        RpcClient client = new RpcClient(cluster.url(), Duration.ofSeconds(10))) {
      cluster.awaitBlock();
      TransactionSigner payer = TransactionSigner.of(Keypair.generate());
      String airdrop =
          client.call("requestAirdrop", payer.pubkey().toString(), 1_000_000_000).asText();
      cluster.awaitBlockWith(Signature.fromBase58(airdrop));
      Hash blockhash = blockhash(cluster);
      Transaction valid = transfer(payer, 1, blockhash);
      // The payer of the second transaction has no funds.
      CliRun refused = send(cluster, valid, transfer(blockhash));
      assertEquals(2, refused.exitCode(), () -> refused.out() + refused.err());
      assertTrue(refused.err().contains("not sent, because the preflight"), refused.err());
      // If the valid transaction had been sent, it would be in a block before this one.
      CliRun later = send(cluster, transfer(payer, 2, blockhash));
      assertEquals(0, later.exitCode(), () -> later.out() + later.err());
      assertTrue(cluster.localnet().view().slotOf(valid.signatures().getFirst()).isEmpty());
    }
  }

  private static CliRun send(RunningLocalnet cluster, Transaction... transactions) {
    var arguments = new ArrayList<>(List.of("send", "--rpc", cluster.url().toString()));
    for (Transaction transaction : transactions) {
      arguments.add(Base64.getEncoder().encodeToString(transaction.toByteArray()));
    }
    return CliRun.of(arguments.toArray(String[]::new));
  }

  @Test
  void refusesStrictLeaderKeysWithoutRpc() {
    String transaction = Base64.getEncoder().encodeToString(transfer(Hash.ZERO).toByteArray());
    CliRun run =
        CliRun.of("send", "--entrypoint", "127.0.0.1:1", "--strict-leader-keys", transaction);
    assertEquals(2, run.exitCode());
    assertTrue(run.err().contains("--strict-leader-keys requires an RPC node"), run.err());
  }

  /// Uses an empty home directory, so that the user's Solana CLI configuration does not apply.
  @Test
  void requiresACluster(@TempDir Path home) {
    CliRun run = sendWithHome(home);
    assertEquals(2, run.exitCode());
    assertEquals(
        List.of(
            "vexor: no cluster is configured: set --cluster NAME, --rpc URL or --entrypoint HOST:PORT"),
        run.errLines());
  }

  @Test
  void readsTheSolanaCliConfigurationInHome(@TempDir Path home) throws IOException {
    Path file = Files.createDirectories(home.resolve(".config/solana/cli")).resolve("config.yml");
    Files.writeString(file, "json_rpc_url: a\njson_rpc_url: b\n");
    CliRun run = sendWithHome(home);
    assertEquals(2, run.exitCode());
    assertTrue(run.err().contains("Solana CLI configuration " + file), run.err());
  }

  private CliRun sendWithHome(Path home) {
    return CliRun.of(
        Map.of("HOME", home.toString()),
        "send",
        Base64.getEncoder().encodeToString(transfer(Hash.ZERO).toByteArray()));
  }
}
