package org.vexor.runtime.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.vexor.gossip.bootstrap.IpEchoServer;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.status.NodeLog;
import org.vexor.solana.Hash;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.rpc.RpcUrl;
import org.vexor.testkit.rpc.StubRpc;

final class ClusterStartupTest {
  private final Keypair identity = Keypair.generate();
  private final StringWriter log = new StringWriter();

  private static ClusterConfig config(
      List<String> entrypoints, List<RpcUrl> rpc, Optional<Hash> genesis) {
    return new ClusterConfig(new Entrypoints(entrypoints), rpc, genesis, Optional.empty());
  }

  @Test
  void waitsForTheRpcNodeAndComparesClocks() throws Exception {
    try (var rpc = new StubRpc(identity.publicKey().toString())) {
      rpc.silent(true);
      ClusterConfig config = config(List.of(), List.of(RpcUrl.of(rpc.url())), Optional.empty());
      InstantSource slow = InstantSource.offset(InstantSource.system(), Duration.ofHours(-1));
      try (var follower =
          new ClusterStartup(
                  config,
                  config.entrypoints()::query,
                  _ -> rpc.silent(false),
                  NodeLog.to(new PrintWriter(log)))
              .follow(config.rpcClients(slow).open(), System::nanoTime)) {
        assertTrue(log.toString().contains("503"), log.toString());
        assertTrue(follower.clockSkew().orElseThrow().contains("s behind"));
      }
    }
  }

  @Test
  void aWrongGenesisHashIsNotRetried() throws Exception {
    try (var rpc = new StubRpc(identity.publicKey().toString())) {
      ClusterConfig config =
          config(List.of(), List.of(RpcUrl.of(rpc.url())), Optional.of(Hash.ZERO));
      var startup =
          new ClusterStartup(
              config,
              config.entrypoints()::query,
              _ -> {
                throw new AssertionError(log);
              },
              NodeLog.to(new PrintWriter(log)));
      assertThrows(
          ConfigException.class,
          () -> startup.follow(config.rpcClients(InstantSource.system()).open(), System::nanoTime));
    }
  }

  @Test
  void waitsUntilTheEntrypointsAgree() throws Exception {
    IpEchoServer stale = IpEchoServer.start(Endpoint.loopback(0), 6);
    try (var current = IpEchoServer.start(Endpoint.loopback(0), 7)) {
      // An invalid literal fails to resolve without a DNS query.
      var names =
          List.of("[::x]:1", stale.localEndpoint().toString(), current.localEndpoint().toString());
      var startup =
          new ClusterStartup(
              config(names, List.of(), Optional.empty()),
              new Entrypoints(names)::query,
              _ -> stale.close(),
              NodeLog.to(new PrintWriter(log)));
      assertEquals(
          7,
          startup
              .plan(
                  identity,
                  Endpoint.loopback(0),
                  OptionalInt.empty(),
                  Optional.empty(),
                  Optional.empty())
              .shredVersion());
      assertTrue(
          log.toString().contains("[6, 7]") && log.toString().contains("does not resolve"),
          log.toString());
      assertThrows(
          ConfigException.class,
          () ->
              startup.plan(
                  identity,
                  Endpoint.loopback(0),
                  OptionalInt.of(6),
                  Optional.empty(),
                  Optional.empty()));
    } finally {
      stale.close();
    }
  }

  @Test
  void aPresetFillsOnlyWhatIsNotSet() {
    ClusterConfig preset =
        config(List.of(), List.of(), Optional.empty()).withDefaults(PublicCluster.MAINNET_BETA);
    assertEquals(
        List.of(
            "entrypoint.mainnet-beta.solana.com:8001", "entrypoint2.mainnet-beta.solana.com:8001"),
        preset.entrypoints().names().subList(0, 2));
    assertEquals("[https://api.mainnet-beta.solana.com]", preset.rpc().toString());
    assertEquals(preset, preset.withDefaults(PublicCluster.DEVNET));
    assertEquals(9001, preset.gossip(Endpoint.parse("0.0.0.0:9004")).port());
  }
}
