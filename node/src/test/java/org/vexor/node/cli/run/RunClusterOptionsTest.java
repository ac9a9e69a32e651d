package org.vexor.node.cli.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.gossip.bootstrap.IpEchoServer;
import org.vexor.gossip.crds.ContactInfo;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.GossipListener;
import org.vexor.node.cli.gossip.GossipEntrypoint;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.quic.PortLoops;
import org.vexor.runtime.NodeConfigProbe;
import org.vexor.runtime.cluster.Membership;
import org.vexor.runtime.finality.ChainLimits;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.crypto.KeypairFile;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcException;
import org.vexor.testkit.EffectOf;
import org.vexor.testkit.rpc.StubRpc;
import org.vexor.tpu.server.ServerLimits;
import org.vexor.tpu.server.Stakes;
import org.vexor.tpu.server.TpuServer;
import org.vexor.turbine.shred.ShredLayout;

/// Tests the effect of the options that control how a node joins a cluster and serves its peers.
@EnabledOnOs(OS.LINUX) // for loopback addresses other than 127.0.0.1
final class RunClusterOptionsTest {
  private static final Pubkey LEADER = TowerBlocks.LEADER.publicKey();

  @TempDir private Path directory;

  /// An entrypoint without a gossip node, so that nothing is sent to the advertised addresses.
  static IpEchoServer silentEntrypoint() throws IOException {
    return IpEchoServer.start(Endpoint.loopback(0), RunningNode.SHRED_VERSION);
  }

  private static DatagramSocket udpSocket() throws IOException {
    return new DatagramSocket(Endpoint.loopback(0).toSocketAddress());
  }

  private static Endpoint addressOf(DatagramSocket socket) {
    return Endpoint.loopback(socket.getLocalPort());
  }

  static Membership gossip(RunningNode node) {
    return node.context().membership().orElseThrow();
  }

  /// The fixed ports are on an address that no other test uses, and below the ephemeral range.
  @Test
  @EffectOf({
    "run --entrypoint",
    "run --identity",
    "run --contacts",
    "run --bind-address",
    "run --dynamic-port-range",
    "run --gossip-port",
    "run --serve-repair-port",
    "run --votor-bind"
  })
  void aPeerSeesTheConfiguredIdentityAndPorts() throws Exception {
    Path keypair = directory.resolve("identity.json");
    Pubkey identity = KeypairFile.generate(keypair, false).publicKey();
    Path contacts = directory.resolve("contacts.bin");
    try (var peer = new GossipEntrypoint(Keypair.generate(), Map.of(), GossipListener.NONE);
        var node =
            RunningNode.start(
                "--entrypoint=" + peer.address(),
                "--identity=" + keypair,
                "--contacts=" + contacts,
                "--ledger=" + directory.resolve("ledger"),
                "--bind-address=127.0.53.1",
                "--dynamic-port-range=21530-21540",
                "--gossip-port=21541",
                "--serve-repair-port=21542",
                "--votor-bind=127.0.53.1:21543")) {
      node.await(() -> peer.contact(identity).isPresent());
      ContactInfo seen = peer.contact(identity).orElseThrow();
      assertEquals(
          List.of("127.0.53.1:21530", "127.0.53.1:21541", "127.0.53.1:21542", "127.0.53.1:21543"),
          Stream.of(SocketKey.TVU, SocketKey.GOSSIP, SocketKey.SERVE_REPAIR, SocketKey.ALPENGLOW)
              .map(key -> seen.socket(key).map(Endpoint::toString).orElse("none"))
              .toList());
    }
    assertTrue(Files.exists(contacts));
  }

  @Test
  @EffectOf({"run --gossip-bind", "run --public-address", "run --public-tvu-address"})
  void advertisesThePublicAddresses() throws Exception {
    try (var entrypoint = silentEntrypoint();
        var node =
            RunningNode.start(
                "--entrypoint=" + entrypoint.localEndpoint(),
                "--gossip-bind=127.0.53.2:0",
                "--public-address=127.0.53.3",
                "--public-tvu-address=127.0.53.4:1234")) {
      Endpoint bound = gossip(node).node().port().localEndpoint();
      assertEquals(Endpoint.parse("127.0.53.2:" + bound.port()), bound);
      assertEquals(
          Map.of(
              SocketKey.GOSSIP, Endpoint.parse("127.0.53.3:" + bound.port()),
              SocketKey.TVU, Endpoint.parse("127.0.53.4:1234")),
          gossip(node).sockets());
    }
  }

  /// By default, a public TVU address is withheld until the peers show that no other node uses it.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @EffectOf("run --advertise-shared-tvu")
  void advertisesAPossiblySharedTvuOnlyOnRequest(boolean isShared) throws Exception {
    try (var entrypoint = silentEntrypoint();
        var node =
            RunningNode.start(
                "--entrypoint=" + entrypoint.localEndpoint(),
                "--public-tvu-address=203.0.113.1:9004",
                "--advertise-shared-tvu=" + isShared)) {
      assertEquals(isShared, gossip(node).sockets().containsKey(SocketKey.TVU));
    }
  }

  /// The peer is on loopback, so nothing is sent to the public address.
  @Test
  void advertisesAPublicTvuAtOnceAfterARestart() throws Exception {
    Path keypair = directory.resolve("identity.json");
    KeypairFile.generate(keypair, false);
    Path stakes = Files.writeString(directory.resolve("stakes.csv"), LEADER + ",1000000000\n");
    try (var peer = new GossipEntrypoint(Keypair.generate(), Map.of(), GossipListener.NONE)) {
      String[] options = {
        "--stakes=" + stakes,
        "--entrypoint=" + peer.address(),
        "--identity=" + keypair,
        "--contacts=" + directory.resolve("contacts.bin"),
        "--public-tvu-address=203.0.113.1:9004"
      };
      try (var node = RunningNode.start(options)) {
        node.await(() -> Files.exists(directory.resolve("contacts.bin.tvu")));
      }
      try (var node = RunningNode.start(options)) {
        assertTrue(gossip(node).sockets().containsKey(SocketKey.TVU));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"--no-repair, false, true", "--no-serve-repair, true, false"})
  @EffectOf({"run --no-repair", "run --no-serve-repair"})
  void disablesOneRepairService(String option, boolean repairs, boolean serves) throws Exception {
    try (var entrypoint = silentEntrypoint();
        var node =
            RunningNode.start(
                "--entrypoint=" + entrypoint.localEndpoint(), "--ledger=" + directory, option)) {
      assertEquals(repairs, node.context().repairClient().isPresent());
      assertEquals(serves, gossip(node).sockets().containsKey(SocketKey.SERVE_REPAIR));
    }
  }

  /// Reaching these limits takes an outage. FinalizedChainTest and SimulationTest cover that.
  @Test
  @EffectOf({"run --backfill-slots", "run --repair-timeout"})
  void passesTheRepairLimitsToTheNode() throws Exception {
    try (var entrypoint = silentEntrypoint();
        var node =
            RunningNode.start(
                "--entrypoint=" + entrypoint.localEndpoint(),
                "--backfill-slots=77",
                "--repair-timeout=3")) {
      assertEquals(
          new ChainLimits(true, 77, Duration.ofSeconds(3)),
          NodeConfigProbe.chainLimits(node.context()));
    }
  }

  /// The node has all the stake, so it is the root of the turbine tree, and the peer is its child.
  @Test
  @EffectOf({"run --retransmit", "run --retransmit-limit", "run --stakes"})
  void retransmitsUpToTheRateLimit() throws Exception {
    Path keypair = directory.resolve("identity.json");
    Path stakes =
        Files.writeString(
            directory.resolve("stakes.txt"),
            KeypairFile.generate(keypair, false).publicKey() + " 1000000000000\n");
    try (var child = udpSocket();
        var peer =
            new GossipEntrypoint(
                Keypair.generate(), Map.of(SocketKey.TVU, addressOf(child)), GossipListener.NONE);
        var node =
            RunningNode.start(
                "--entrypoint=" + peer.address(),
                "--identity=" + keypair,
                "--leader=" + LEADER,
                "--stakes=" + stakes,
                "--retransmit",
                "--retransmit-limit=1")) {
      node.await(() -> !gossip(node).node().contacts().isEmpty());
      // 1 Mbit/s is about three of these blocks per second.
      for (int slot = 100; slot < 140 && node.metric("retransmit", "unsent") == 0; slot++) {
        node.receive(TowerBlocks.valid(slot));
      }
      node.await(() -> node.metric("retransmit", "unsent") > 0);

      var retransmitted = new DatagramPacket(new byte[1500], 1500);
      child.setSoTimeout(30_000);
      child.receive(retransmitted);
      assertEquals(ShredLayout.DATA_SHRED_BYTES, retransmitted.getLength());
    }
  }

  @Test
  @EffectOf({"run --rpc", "run --expected-genesis-hash", "run --cluster"})
  void refusesAnRpcNodeOfAnotherCluster() throws Exception {
    try (var entrypoint = silentEntrypoint();
        var rpc = new StubRpc(LEADER.toString())) {
      for (String option : List.of("--expected-genesis-hash=" + Hash.ZERO, "--cluster=devnet")) {
        String log =
            RunningNode.refusal(
                "--entrypoint=" + entrypoint.localEndpoint(), "--rpc=" + rpc.url(), option);
        assertTrue(log.contains("genesis hash is " + LEADER), log);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"--leader-allowlist", "--leader-denylist"})
  @EffectOf({"run --rpc-bind", "run --ws", "run --leader-allowlist", "run --leader-denylist"})
  void theRpcProxyUsesTheWebSocketUrlAndTheLeaderList(String option) throws Exception {
    Pubkey listed = option.endsWith("denylist") ? LEADER : Keypair.generate().publicKey();
    Path list = Files.writeString(directory.resolve("leaders.txt"), listed + "\n");
    try (var tpu = udpSocket();
        var leader =
            new GossipEntrypoint(
                TowerBlocks.LEADER,
                Map.of(SocketKey.TPU_QUIC, addressOf(tpu)),
                GossipListener.NONE);
        var rpc = new StubRpc(LEADER.toString());
        var webSocket = new HttpListener();
        var node =
            RunningNode.start(
                "--entrypoint=" + leader.address(),
                "--rpc=" + rpc.url(),
                "--ws=ws://" + webSocket.address() + "/subscriptions",
                "--rpc-bind=0",
                option + "=" + list);
        var proxy =
            new RpcClient(
                URI.create(node.awaitLog("JSON-RPC +(http://[0-9.:]+)")), Duration.ofSeconds(30))) {
      assertTrue(webSocket.nextRequest().startsWith("GET /subscriptions "));
      node.await(() -> !gossip(node).node().contacts().isEmpty());
      node.await(() -> sendTransaction(proxy).contains("the leader list allows none"));
    }
  }

  @Test
  @EffectOf("run --tpu-identity")
  void leadersSeeTheCurrentTpuIdentityButGossipDoesNot() throws Exception {
    Path file = directory.resolve("staked.json");
    Set<Pubkey> senders = ConcurrentHashMap.newKeySet();
    Pubkey first = replaceKeypair(file);
    try (var loops =
            PortLoops.start("leader", 1, () -> PacketEngines.local(EngineOptions.DEFAULT));
        var tpu =
            TpuServer.start(
                loops,
                Endpoint.loopback(0).toSocketAddress(),
                1,
                TowerBlocks.LEADER,
                ServerLimits.DEFAULT,
                Stakes.NONE,
                (_, origin) -> origin.identity().ifPresent(senders::add));
        var leader =
            new GossipEntrypoint(
                TowerBlocks.LEADER,
                Map.of(SocketKey.TPU_QUIC, Endpoint.of(tpu.localAddress())),
                GossipListener.NONE);
        var rpc = new StubRpc(LEADER.toString());
        var node =
            RunningNode.start(
                "--entrypoint=" + leader.address(),
                "--rpc=" + rpc.url(),
                "--rpc-bind=0",
                "--tpu-identity=" + file);
        var proxy =
            new RpcClient(
                URI.create(node.awaitLog("JSON-RPC +(http://[0-9.:]+)")), Duration.ofSeconds(30))) {
      node.await(() -> !sendTransaction(proxy).isEmpty() && senders.contains(first));
      assertNotEquals(first.toString(), proxy.call("getIdentity").path("identity").asText());

      Files.writeString(file, "[1");
      var _ = node.awaitLog("(cannot change the TPU identity)");
      Pubkey second = replaceKeypair(file);
      node.await(() -> !sendTransaction(proxy).isEmpty() && senders.contains(second));
      assertEquals(Set.of(first, second), senders);
    }
  }

  private static Pubkey replaceKeypair(Path file) throws IOException {
    Keypair keypair = Keypair.generate();
    KeypairFile.write(file, keypair, true);
    return keypair.publicKey();
  }

  /// Returns the signature or the error message.
  private static String sendTransaction(RpcClient proxy) {
    try {
      return proxy
          .call(
              "sendTransaction",
              Base64.getEncoder().encodeToString(TowerBlocks.transfer().toByteArray()),
              Map.of("encoding", "base64", "maxRetries", 0, "skipPreflight", true))
          .asText();
    } catch (RpcException e) {
      return String.valueOf(e.getMessage());
    }
  }

  @Test
  void startsWithARemovedKeyAndLogsIt() throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("old.toml"), "[run]\nshredstream_bind = '0.0.0.0:20000'");
    try (var node = RunningNode.start("--config=" + file)) {
      assertEquals("run.shredstream_bind", node.awaitLog("(\\S+) is ignored"));
    }
  }
}
