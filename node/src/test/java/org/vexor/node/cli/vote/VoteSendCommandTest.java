package org.vexor.node.cli.vote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.cli.CliRun;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.crypto.KeypairFile;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.solana.vote.Lockout;
import org.vexor.solana.vote.TowerSync;
import org.vexor.solana.vote.VoteInstruction;
import org.vexor.solana.vote.VoteTransactions;

/// Tests the checks that `vexor vote send` makes before it sends anything.
final class VoteSendCommandTest {
  @TempDir private Path directory;
  private final Keypair identity = Keypair.generate();
  private HttpServer rpcServer;

  /// Writes the identity file, and starts a stub RPC server. It answers every request with an
  /// Alpenglow genesis certificate for slot 459652999.
  @BeforeEach
  void startRpcServer() throws IOException {
    KeypairFile.write(directory.resolve("id.json"), identity, false);
    rpcServer = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    rpcServer.createContext(
        "/",
        exchange -> {
          byte[] body =
              "{\"jsonrpc\":\"2.0\",\"id\":1,\"result\":{\"block\":{\"slot\":459652999}}}"
                  .getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    rpcServer.start();
  }

  @AfterEach
  void stopRpcServer() {
    rpcServer.stop(0);
  }

  private CliRun send(String... voteOptions) {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "vote",
                "send",
                "--rpc",
                "http://127.0.0.1:" + rpcServer.getAddress().getPort(),
                "--identity",
                directory.resolve("id.json").toString(),
                "--vote-account",
                Pubkey.ZERO.toString(),
                "--create-guard",
                "--guard",
                directory.resolve("guard").toString()));
    arguments.addAll(List.of(voteOptions));
    return CliRun.of(arguments.toArray(String[]::new));
  }

  @Test
  void towerVotesAreRejectedOnAnAlpenglowCluster() {
    // A minimal Tower vote: slot 8 with one confirmation, no root and no timestamp.
    var tower =
        new TowerSync(
            OptionalLong.empty(),
            List.of(new Lockout(8, 1)),
            Hash.ZERO,
            OptionalLong.empty(),
            Hash.ZERO);
    Transaction vote =
        Transaction.sign(
            VoteTransactions.message(
                identity.publicKey(),
                Pubkey.ZERO,
                identity.publicKey(),
                new VoteInstruction.Vote(tower, Optional.empty()),
                Hash.ZERO),
            List.of(TransactionSigner.of(identity)));
    CliRun run = send("--like", Base64.getEncoder().encodeToString(vote.toByteArray()));
    assertEquals(2, run.exitCode());
    assertTrue(run.err().contains("Alpenglow since slot 459652999"), run::err);
  }

  @Test
  void requiresExactlyOneWellFormedVoteAndAnEntrypoint() {
    assertEquals(2, send().exitCode());
    assertEquals(2, send("--skip", "5", "--finalize", "5").exitCode());
    CliRun run = send("--notarize", "5");
    assertEquals(2, run.exitCode());
    assertTrue(run.err().contains("is not SLOT:BLOCK_ID"), run::err);
    assertTrue(send("--skip", "5").err().contains("--entrypoint"));
  }
}
