package org.vexor.node.cli.vote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.node.cli.CliRun;
import org.vexor.node.cli.RunningCommand;
import org.vexor.node.cli.gossip.GossipEntrypoint;
import org.vexor.node.cli.proxy.RunningProxy;
import org.vexor.node.cli.send.StubCluster;
import org.vexor.node.cli.send.StubCluster.Arrival;
import org.vexor.node.cli.send.StubCluster.Port;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.quic.PortLoops;
import org.vexor.solana.Base58;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.bls.BlsSecretKey;
import org.vexor.solana.certificate.Vote;
import org.vexor.solana.certificate.VoteKind;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.crypto.KeypairFile;
import org.vexor.solana.rpc.RankMapRpc;
import org.vexor.solana.transaction.Message;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.solana.vote.Lockout;
import org.vexor.solana.vote.TowerSync;
import org.vexor.solana.vote.VoteInstruction;
import org.vexor.solana.vote.VoteTransactions;
import org.vexor.testkit.Await;
import org.vexor.testkit.EffectOf;
import org.vexor.tpu.vote.VoteGuard;
import org.vexor.votor.message.VotorDatagrams;
import org.vexor.votor.transport.VotorServer;
import org.vexor.votor.voter.VoteHistory;

/// The options of `vexor vote send`.
final class VoteOptionsTest {
  private final Keypair identity = Keypair.generate();
  private final Keypair voter = Keypair.generate();
  private final Pubkey voteAccount = Keypair.generate().publicKey();

  @TempDir private Path directory;

  @BeforeEach
  void writeKeypairs() throws IOException {
    KeypairFile.write(directory.resolve("identity.json"), identity, false);
    KeypairFile.write(directory.resolve("voter.json"), voter, false);
  }

  private List<String> arguments(StubCluster cluster) {
    return List.of(
        RunningCommand.flatten(
            "vote",
            "send",
            cluster.rpcOptions(),
            "--identity=" + directory.resolve("identity.json"),
            "--authorized-voter=" + directory.resolve("voter.json"),
            "--vote-account=" + voteAccount,
            "--create-guard",
            "--guard=" + directory.resolve("guard")));
  }

  private static Message towerVote(Pubkey payer, Pubkey account, Pubkey authorizedVoter) {
    var tower =
        new TowerSync(
            OptionalLong.empty(),
            List.of(new Lockout(8, 1)),
            Hash.ZERO,
            OptionalLong.empty(),
            Hash.ZERO);
    return VoteTransactions.message(
        payer,
        account,
        authorizedVoter,
        new VoteInstruction.Vote(tower, Optional.empty()),
        Hash.ZERO);
  }

  /// The option that copies another validator's vote for slot 8.
  private static String like() {
    Keypair other = Keypair.generate();
    Transaction vote =
        Transaction.sign(
            towerVote(other.publicKey(), Pubkey.ZERO, other.publicKey()),
            List.of(TransactionSigner.of(other)));
    return "--like=" + Base64.getEncoder().encodeToString(vote.toByteArray());
  }

  private static Set<Port> ports(StubCluster cluster) {
    return cluster.arrivals().stream().map(Arrival::port).collect(Collectors.toSet());
  }

  @Test
  @EffectOf({
    "vote send --like",
    "vote send --identity",
    "vote send --authorized-voter",
    "vote send --vote-account",
    "vote send --guard",
    "vote send --create-guard",
    "vote send --rpc",
    "vote send --ws",
    "vote send --leaders",
    "vote send --commitment",
    "vote send --skip-preflight"
  })
  void sendsACopiedTowerVoteOnce() throws Exception {
    try (var cluster = new StubCluster(8)) {
      cluster.landOnlyIf(cluster::hasWebSocketClient);

      CliRun run =
          RunningCommand.runSuccessfully(
              arguments(cluster),
              like(),
              "--leaders=8",
              "--commitment=finalized",
              "--skip-preflight");

      Await.until(
          "a vote at each leader",
          () -> cluster.arrivals().stream().map(Arrival::leader).distinct().count() == 8);
      assertEquals(
          towerVote(identity.publicKey(), voteAccount, voter.publicKey()),
          cluster.arrivals().getFirst().transaction().message());
      assertTrue(run.err().contains("--commitment has no effect"), run.err());
      assertTrue(run.err().contains("--skip-preflight has no effect"), run.err());

      try (Stream<Path> history = Files.list(directory.resolve("guard"))) {
        assertTrue(history.findAny().isPresent());
      }
      CliRun again =
          RunningCommand.run(
              arguments(cluster).stream().filter(each -> !each.equals("--create-guard")).toList(),
              like());
      assertTrue(again.out().startsWith("refused: "), again::toString);
    }
  }

  @Test
  @EffectOf({
    "vote send --entrypoint",
    "vote send --vote-quic",
    "vote send --vote-gossip",
    "vote send --no-vote-udp"
  })
  void usesTheChosenTransports() throws Exception {
    try (var cluster = new StubCluster(1)) {
      Set<Port> expected = Set.of(Port.VOTE_QUIC, Port.GOSSIP);
      cluster.landOnlyIf(() -> ports(cluster).containsAll(expected));

      RunningCommand.runSuccessfully(
          arguments(cluster),
          like(),
          "--entrypoint=" + cluster.startGossip(Map.of()),
          "--vote-quic",
          "--vote-gossip",
          "--no-vote-udp");

      assertEquals(expected, ports(cluster));
      Arrival gossiped =
          cluster.arrivals().stream()
              .filter(each -> each.port() == Port.GOSSIP)
              .findFirst()
              .orElseThrow();
      assertNotEquals(identity.publicKey(), gossiped.client().orElseThrow(), "the gossip identity");
    }
  }

  @Test
  void refusesToStartAnEmptyHistory() throws Exception {
    Path guard = directory.resolve("guard");
    try (var cluster = new StubCluster(1)) {
      List<String> send =
          arguments(cluster).stream().filter(each -> !each.equals("--create-guard")).toList();
      for (boolean hasDirectory : List.of(false, true)) {
        for (String vote : List.of(like(), "--skip=5")) {
          CliRun run = RunningCommand.run(send, vote);
          assertEquals(2, run.exitCode(), run::toString);
          assertTrue(run.err().contains("--create-guard"), run.err());
        }
        assertEquals(hasDirectory, Files.exists(guard));
        // Another account's history does not count.
        VoteGuard.open(guard, Pubkey.ZERO).close();
        VoteHistory.open(guard, Pubkey.ZERO).close();
      }
      assertEquals(List.of(), cluster.arrivals());
    }
  }

  @Test
  void configCheckReportsAMissingHistory() throws Exception {
    Path guard = directory.resolve("guard");
    Path file =
        Files.writeString(
            directory.resolve("vexor.toml"),
            "[vote.send]\nguard = '%s'\nvote_account = '%s'\n".formatted(guard, voteAccount));
    CliRun missing = CliRun.of("config", "check", file.toString());
    assertEquals(2, missing.exitCode(), missing::toString);
    assertTrue(missing.err().contains("does not exist"), missing.err());
    VoteGuard.open(guard, voteAccount).close();
    RunningCommand.runSuccessfully("config", "check", file.toString());
  }

  @Test
  void warnsIfNoLeaderHasAQuicVotePort() throws Exception {
    try (var cluster = new StubCluster(1)) {
      CliRun run =
          RunningCommand.run(
              arguments(cluster),
              like(),
              "--entrypoint=" + cluster.startGossip(Map.of(), SocketKey.TPU_VOTE_QUIC),
              "--vote-quic");

      assertEquals(Set.of(Port.VOTE_UDP), ports(cluster), run::toString);
      assertTrue(run.err().contains("the vote was not sent over QUIC"), run::toString);
    }
  }

  @Test
  void reportsTheMissingQuicVotePortIfQuicIsTheOnlyTransport() throws Exception {
    try (var cluster = new StubCluster(1)) {
      CliRun run =
          RunningCommand.run(
              arguments(cluster),
              like(),
              "--entrypoint=" + cluster.startGossip(Map.of(), SocketKey.TPU_VOTE_QUIC),
              "--vote-quic",
              "--no-vote-udp");

      assertTrue(run.out().contains("not sent, and not recorded"), run::toString);
      assertTrue(run.err().contains("gossip lists no QUIC vote port"), run::toString);
    }
  }

  @Test
  @EffectOf("vote send --strict-leader-keys")
  void sendsNoVoteOverQuicToALeaderWithASeparateTlsKey() throws Exception {
    try (var cluster = new StubCluster(1, _ -> true)) {
      var isReported = new AtomicBoolean();
      cluster.landOnlyIf(isReported::get);
      try (var command =
          RunningCommand.start(
              arguments(cluster),
              like(),
              "--entrypoint=" + cluster.startGossip(Map.of()),
              "--vote-quic",
              "--strict-leader-keys")) {
        command.awaitErr("vote port ");
        isReported.set(true);

        assertEquals(0, command.awaitExit().exitCode(), command::toString);
        assertEquals(Set.of(Port.VOTE_UDP), ports(cluster));
      }
    }
  }

  @Test
  @EffectOf("vote send --enable-masque")
  void sendsThroughTheProxy() throws Exception {
    try (var cluster = new StubCluster(1);
        var proxy = RunningProxy.selfSigned(directory, "")) {
      RunningCommand.runSuccessfully(arguments(cluster), like(), proxy.masqueOptions());

      assertTrue(proxy.metric("datagrams_to_targets") > 0);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"--gossip-bind", "--tvu-bind"})
  @EffectOf({"vote send --gossip-bind", "vote send --tvu-bind"})
  void joinsGossipOnlyIfItCanBindTheChosenPort(String option) throws Exception {
    try (var cluster = new StubCluster(1);
        var occupied = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
      String address = "127.0.0.1:" + occupied.getLocalPort();

      CliRun run =
          RunningCommand.run(
              arguments(cluster),
              like(),
              "--entrypoint=" + cluster.startGossip(Map.of()),
              option + "=" + address);

      assertEquals(2, run.exitCode(), run::toString);
      assertTrue(run.err().contains(address), run.err());
    }
  }

  /// Makes the cluster run Alpenglow, with the sender and leader 0 as its validators.
  private void useAlpenglow(StubCluster cluster) {
    String validator =
        "{\"rank\":%d,\"votePubkey\":\"%2$s\",\"nodePubkey\":\"%2$s\",\"blsPubkeyCompressed\":\"%3$s\",\"stake\":%4$d}";
    String validators =
        validator.formatted(0, identity.publicKey(), blsKey(voter), 2)
            + ","
            + validator.formatted(1, cluster.identity(0), blsKey(cluster.keypair(0)), 1);
    cluster.rpc().stub("getAgGenesisCert", _ -> "{\"block\":{\"slot\":0}}");
    cluster
        .rpc()
        .stub(
            RankMapRpc.METHOD,
            _ -> StubCluster.withContext("{\"epoch\":0,\"validators\":[" + validators + "]}"));
  }

  private static String blsKey(Keypair keypair) {
    return Base58.encode(BlsSecretKey.derive(keypair).publicKey().bytes());
  }

  @Test
  @EffectOf({"vote send --notarize", "vote send --finalize", "vote send --skip"})
  void sendsEachKindOfAlpenglowVote() throws Exception {
    Hash blockId = Hash.fromBase58(Keypair.generate().publicKey().toString());
    Set<ByteBuffer> received = ConcurrentHashMap.newKeySet();
    try (var cluster = new StubCluster(1);
        var loops = PortLoops.start("votor", 1, () -> PacketEngines.local(EngineOptions.DEFAULT));
        var validator =
            VotorServer.start(
                loops,
                Endpoint.loopback(0).toSocketAddress(),
                cluster.keypair(0),
                identity.publicKey()::equals,
                (_, datagram) -> received.add(ByteBuffer.wrap(datagram)))) {
      useAlpenglow(cluster);
      Endpoint entrypoint =
          cluster.startGossip(Map.of(SocketKey.ALPENGLOW, Endpoint.of(validator.localAddress())));

      for (String vote : List.of("--notarize=9:" + blockId, "--finalize=9", "--skip=10")) {
        RunningCommand.runSuccessfully(arguments(cluster), "--entrypoint=" + entrypoint, vote);
      }

      Await.until("three votes", () -> received.size() >= 3);
      assertEquals(
          Set.of(
              datagram(Vote.of(VoteKind.NOTARIZE, 9, blockId)),
              datagram(Vote.of(VoteKind.FINALIZE, 9)),
              datagram(Vote.of(VoteKind.SKIP, 10))),
          received);
    }
  }

  private ByteBuffer datagram(Vote vote) {
    int version = GossipEntrypoint.SHRED_VERSION;
    return ByteBuffer.wrap(
        VotorDatagrams.write(
            vote, BlsSecretKey.derive(voter).sign(vote.payload(version)), version));
  }

  @Test
  @EffectOf("vote send --timeout")
  void givesUpAfterTheTimeout() throws Exception {
    try (var cluster = new StubCluster(1)) {
      useAlpenglow(cluster);

      CliRun run =
          RunningCommand.run(
              arguments(cluster),
              "--entrypoint=" + cluster.startGossip(Map.of()),
              "--skip=10",
              "--timeout=1");

      assertEquals(1, run.exitCode(), run::toString);
      assertTrue(run.out().contains(" within 1 s"), run.out());
    }
  }
}
