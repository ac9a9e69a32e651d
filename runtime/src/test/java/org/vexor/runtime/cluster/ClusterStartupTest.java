package org.vexor.runtime.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.gossip.bootstrap.EchoAnswer;
import org.vexor.gossip.bootstrap.IpEchoClient.Outcome.Answered;
import org.vexor.gossip.bootstrap.IpEchoServer;
import org.vexor.gossip.crds.IpAddress;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.PortConfig;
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
                  () -> config.entrypoints().query(Endpoint.loopback(0)),
                  _ -> rpc.silent(false),
                  NodeLog.to(new PrintWriter(log)),
                  _ -> {})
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
              () -> config.entrypoints().query(Endpoint.loopback(0)),
              _ -> {
                throw new AssertionError(log);
              },
              NodeLog.to(new PrintWriter(log)),
              _ -> {});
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
              () -> new Entrypoints(names).query(Endpoint.loopback(0)),
              _ -> stale.close(),
              NodeLog.to(new PrintWriter(log)),
              _ -> {});
      assertEquals(
          7,
          startup
              .plan(
                  identity,
                  Endpoint.loopback(0),
                  OptionalInt.empty(),
                  Optional.empty(),
                  Optional.empty(),
                  false,
                  ProxyUsage.NONE)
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
                  Optional.empty(),
                  false,
                  ProxyUsage.NONE));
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
    assertEquals("entrypoint.mainnet.solana.com:8001", preset.entrypoints().names().getLast());
    assertEquals(
        "[https://api.mainnet-beta.solana.com, https://api.mainnet.solana.com]",
        preset.rpc().toString());
    assertEquals(preset, preset.withDefaults(PublicCluster.DEVNET));
    assertEquals(9002, preset.gossip(Endpoint.parse("0.0.0.0:9004")).port());
  }

  @ParameterizedTest
  @CsvSource({
    // IP echo, TVU address, public address, MASQUE, the address seen or the reason to wait
    "direct,  0.0.0.0,  false, failover, 203.0.113.1",
    "proxied, 0.0.0.0,  false, none,     set --public-address",
    "proxied, 0.0.0.0,  true,  none,     0.0.0.0",
    "proxied, 10.0.0.1, false, none,     10.0.0.1",
    "proxied, 10.0.0.1, false, required, 203.0.113.1",
    "silent,  0.0.0.0,  false, none,     no entrypoint answers",
    "silent,  0.0.0.0,  true,  none,     0.0.0.0",
    "silent,  0.0.0.0,  false, bound,    0.0.0.0",
    "silent,  10.0.0.1, false, required, no entrypoint answers"
  })
  void takesTheAddressOnlyFromAPathThatGossipUses(
      String echo, String tvu, boolean hasPublicAddress, String masque, String expected)
      throws Exception {
    Endpoint entrypoint = Endpoint.loopback(1);
    var answer = new EchoAnswer(IpAddress.of(Endpoint.parse("203.0.113.1:0")), OptionalInt.of(7));
    var survey =
        new Entrypoints.Survey(
            List.of(entrypoint),
            echo.equals("silent")
                ? List.of()
                : List.of(new Answered(entrypoint, answer, echo.equals("proxied"))),
            List.of());
    var reason = new StringBuilder();
    var startup =
        new ClusterStartup(
            config(List.of(), List.of(), Optional.empty()),
            () -> survey,
            _ -> {
              throw new InterruptedException();
            },
            NodeLog.to(new PrintWriter(log)),
            cause -> cause.ifPresent(reason::append));
    var proxy =
        new ProxyUsage(!masque.equals("none"), masque.equals("required"), masque.equals("bound"));
    try {
      JoinPlan plan =
          startup.plan(
              identity,
              Endpoint.parse(tvu + ":0"),
              OptionalInt.of(7),
              Optional.empty(),
              Optional.empty(),
              hasPublicAddress,
              proxy);
      assertEquals(expected + ":0", plan.publicAddress().toString());
    } catch (InterruptedException _) {
      assertTrue(reason.toString().contains(expected), reason.toString());
    }
  }

  /// The ports are those of Firedancer's default.toml. Agave takes free ones from 8000 upwards.
  @Test
  void gossipAndTheDynamicRangeAvoidAValidatorsPorts() {
    Endpoint tvu = Endpoint.parse("0.0.0.0:9004");
    int gossip = config(List.of(), List.of(), Optional.empty()).gossip(tvu).port();
    PortConfig.Range dynamic = PortConfig.Range.DEFAULT;
    for (int port : List.of(8000, 8001, 8003, 8004, 8005, 8701, 8702, 9001, 9007)) {
      assertFalse(
          port == gossip || (port >= dynamic.min() && port < dynamic.max()), "port " + port);
    }
  }
}
