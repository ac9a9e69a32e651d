package org.vexor.node.cli.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.gateway.masque.ProxyAccess;
import org.vexor.gateway.proxy.CredentialLoader;
import org.vexor.gateway.proxy.ProxyConfig;
import org.vexor.gateway.proxy.ProxySetup;
import org.vexor.masque.client.ClientOptions;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.client.UdpTunnel;
import org.vexor.masque.proxy.ProxyOptions;
import org.vexor.masque.proxy.limit.ProxyLimits;
import org.vexor.node.cli.RunningCommand;
import org.vexor.node.cli.proxy.RunningProxy.Source;
import org.vexor.packet.Endpoint;
import org.vexor.quic.tls.Ed25519Key;
import org.vexor.quic.tls.PeerTrust;
import org.vexor.quic.tls.TlsIdentity;
import org.vexor.quic.tls.TlsOptions;
import org.vexor.runtime.status.ConfigException;
import org.vexor.testkit.Await;
import org.vexor.testkit.EffectOf;
import org.vexor.testkit.net.UdpEcho;

/// The settings of `vexor proxy` that need a proxy of their own.
final class ProxyOptionsTest {
  @AutoClose private final UdpEcho echo = UdpEcho.start();
  private final String target = "127.0.0.1:" + echo.port();

  @TempDir private Path directory;

  private static MasqueClient connect(RunningProxy proxy, PeerTrust trust, PemIdentity identity)
      throws ConfigException {
    TlsOptions tls =
        TlsOptions.of("h3")
            .withTrust(trust)
            .withIdentity(TlsIdentity.fromPem(identity.certificate(), identity.key()));
    return proxy.connect(ProxyAccess.of(proxy.address()).options().withTls(tls));
  }

  @ParameterizedTest
  @EnumSource(Source.class)
  @EffectOf({
    "proxy --cert",
    "[proxy] cert",
    "proxy --key",
    "[proxy] key",
    "proxy --client-ca",
    "[proxy] client_ca"
  })
  void presentsItsCertificateAndAdmitsOnlyCertifiedClients(Source source) throws Exception {
    PemIdentity server = PemIdentity.create(directory);
    PemIdentity client = PemIdentity.create(directory);
    var trust = new PeerTrust.PinnedKey(Ed25519Key.of(server.publicKey().bytes()));
    String settings =
        "cert = '%s'\nkey = '%s'\nclient_ca = '%s'"
            .formatted(server.certificate(), server.key(), client.certificate());
    try (var proxy = RunningProxy.start(directory, source, RunningProxy.LOOPBACK + settings)) {
      assertEquals(200, proxy.status(connect(proxy, trust, client), target));

      ClientOptions anonymous =
          ProxyAccess.of(proxy.address()).options().withTls(TlsOptions.of("h3").withTrust(trust));
      assertEquals(407, proxy.status(proxy.connect(anonymous), target));
    }
  }

  private RunningProxy startWithOptions(String settings) throws Exception {
    return RunningProxy.start(
        directory,
        Source.COMMAND_LINE,
        RunningProxy.LOOPBACK + "self_signed = '%pki'\n" + settings);
  }

  @Test
  @EffectOf({"proxy --stakes", "proxy --min-stake"})
  void admitsOnlyValidatorsWithTheMinimumStake() throws Exception {
    PemIdentity large = PemIdentity.create(directory);
    PemIdentity small = PemIdentity.create(directory);
    Path stakes =
        Files.writeString(
            directory.resolve("stakes"),
            "%s 5000000000\n%s 4000000000\n".formatted(large.publicKey(), small.publicKey()));
    try (var proxy = startWithOptions("stakes = '%s'\nmin_stake = 5".formatted(stakes))) {
      PeerTrust trust = PeerTrust.authorities(proxy.ca());
      assertEquals(200, proxy.status(connect(proxy, trust, large), target));
      assertEquals(407, proxy.status(connect(proxy, trust, small), target));
    }
  }

  @Test
  @EffectOf("proxy --tcp")
  void aTcpProxyRefusesUdp() throws Exception {
    try (var proxy = startWithOptions("transports = ['tcp']")) {
      assertEquals(403, proxy.status(proxy.connect(""), target));
    }
  }

  @Test
  @EffectOf({"proxy --upstream", "proxy --upstream-ca", "proxy --upstream-auth"})
  void chainsTunnelsThroughTheUpstreamProxy() throws Exception {
    try (var upstream = RunningProxy.selfSigned(directory, RunningProxy.authentication(directory));
        var proxy =
            startWithOptions(
                "upstream = 'https://%s'\nupstream_ca = '%s'\nupstream_auth = 'bob:secret'"
                    .formatted(upstream.address(), upstream.ca()))) {
      proxy.awaitMetric("connected_now");
      assertEquals(200, proxy.status(proxy.connect(""), target));
      assertEquals(1, upstream.metric("tunnels_udp"));
    }
  }

  @Test
  void reloadsTheUpstreamCredentials() throws Exception {
    Path auth = Files.writeString(directory.resolve("upstream.auth"), "basic bob old\n");
    try (var upstream = RunningProxy.selfSigned(directory, RunningProxy.authentication(directory));
        var proxy =
            startWithOptions(
                "upstream = 'https://%s'\nupstream_ca = '%s'\nupstream_auth = '%s'"
                    .formatted(upstream.address(), upstream.ca(), auth))) {
      proxy.awaitMetric("connected_now");
      MasqueClient client = proxy.connect("");
      Files.writeString(auth, "basic bob secret\n");
      Await.until("a tunnel", () -> proxy.status(client, target) == 200);
    }
  }

  @Test
  @EffectOf({"[proxy] name", "[proxy] templates"})
  void servesAnAdditionalTemplateUnderItsName() throws Exception {
    String path = "/other/{target_host}/{target_port}";
    try (var proxy =
        RunningProxy.selfSigned(
            directory, "name = 'edge7'\ntemplates = ['https://a" + path + "']")) {
      MasqueClient client =
          proxy.connect(
              ProxyAccess.of("https://" + proxy.address() + path)
                  .options()
                  .withTls(TlsOptions.of("h3").withTrust(PeerTrust.authorities(proxy.ca()))));

      var open = assertInstanceOf(TunnelState.Open.class, proxy.open(client, target).state());

      assertEquals("edge7", open.proxyStatus().getFirst().proxy());
    }
  }

  @Test
  @EffectOf("[proxy] drain_seconds")
  void anOpenTunnelContinuesAfterAStopRequest() throws Exception {
    try (var proxy = RunningProxy.selfSigned(directory, "drain_seconds = 3600")) {
      UdpTunnel tunnel = proxy.open(proxy.connect(""), target);

      proxy.command().requestStop();
      proxy.command().awaitOut("draining; 1 open tunnels");
      assertTrue(tunnel.send(Unpooled.directBuffer().writeZero(8)));
      proxy.awaitMetric("datagrams_from_targets");

      tunnel.close();
      assertEquals(0, proxy.command().awaitExit().exitCode());
    }
  }

  @Test
  @EffectOf({"[proxy.limits] tunnels", "[proxy.limits] tunnels_per_client"})
  void refusesTunnelsBeyondTheLimits() throws Exception {
    String limits = "[proxy.limits]\ntunnels = 3\ntunnels_per_client = 2";
    try (var proxy =
        RunningProxy.selfSigned(directory, RunningProxy.authentication(directory) + limits)) {
      MasqueClient alice = proxy.connect("alice:secret@");
      MasqueClient bob = proxy.connect("bob:secret@");

      assertEquals(
          List.of(200, 200, 503, 200, 503),
          Stream.of(alice, alice, alice, bob, bob)
              .map(each -> proxy.status(each, target))
              .toList());
    }
  }

  @Test
  @EffectOf("[proxy.limits] streams_per_connection")
  void aClientNeedsAnotherConnectionBeyondTheStreamLimit() throws Exception {
    try (var proxy =
        RunningProxy.selfSigned(directory, "[proxy.limits]\nstreams_per_connection = 1")) {
      MasqueClient client = proxy.connect("");

      assertEquals(200, proxy.status(client, target));
      assertEquals(200, proxy.status(client, target));

      assertTrue(client.connectionCount() > 1);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"connections", "connections_per_address"})
  @EffectOf({"[proxy.limits] connections", "[proxy.limits] connections_per_address"})
  void refusesASecondConnection(String key) throws Exception {
    try (var proxy = RunningProxy.selfSigned(directory, "[proxy.limits]\n" + key + " = 1");
        var first = new Socket();
        var second = new Socket()) {
      first.connect(Endpoint.parse(proxy.address()).toSocketAddress());
      second.connect(Endpoint.parse(proxy.address()).toSocketAddress());

      proxy.awaitMetric("connections_tcp_refused");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "datagrams_per_second = 1, dropped_rate",
    "bytes_per_second = 100, dropped_rate",
    "unanswered = 1, dropped_unanswered"
  })
  @EffectOf({
    "[proxy.limits] datagrams_per_second",
    "[proxy.limits] bytes_per_second",
    "[proxy.limits] unanswered"
  })
  void dropsDatagramsBeyondALimit(String limit, String counter) throws Exception {
    try (var proxy = RunningProxy.selfSigned(directory, "[proxy.limits]\n" + limit);
        var silent = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
      UdpTunnel tunnel = proxy.open(proxy.connect(""), "127.0.0.1:" + silent.getLocalPort());
      for (int i = 0; i < 20; i++) {
        boolean _ = tunnel.send(Unpooled.directBuffer().writeZero(100));
      }

      proxy.awaitMetric(counter);
    }
  }

  /// These settings show only after a timeout, a slow DNS lookup or path MTU discovery. The tests
  /// of the masque module cover what the proxy does with them.
  @Test
  @EffectOf({
    "[proxy] packet_bytes",
    "[proxy] link_mbps",
    "[proxy.limits] early_datagrams",
    "[proxy.limits] look_ups",
    "[proxy.limits] look_up_seconds",
    "[proxy.limits] connect_seconds",
    "[proxy.limits] silence_seconds",
    "[proxy.limits] idle_seconds"
  })
  void passesTimeoutsAndBufferSizesToTheLibrary() throws Exception {
    String settings =
        """
        self_signed = 'unused'
        packet_bytes = 1300
        link_mbps = 80
        [proxy.limits]
        early_datagrams = 3
        look_ups = 4
        look_up_seconds = 6
        connect_seconds = 7
        silence_seconds = 8
        idle_seconds = 129
        """;
    Object options =
        RunningCommand.parse(
                "proxy", Source.FILE.arguments(directory, RunningProxy.LOOPBACK + settings))
            .getMixins()
            .get("proxyOptions");
    ProxyConfig config = assertInstanceOf(ProxyOptionsMixin.class, options).config();

    ProxyLimits limits =
        ProxySetup.settings(config, new CredentialLoader(Optional.empty())).limits();
    assertEquals(3, limits.earlyDatagrams());
    assertEquals(4, limits.maxConcurrentDnsLookups());
    assertEquals(Duration.ofSeconds(6), limits.dnsTimeout());
    assertEquals(Duration.ofSeconds(7), limits.connectTimeout());
    assertEquals(Duration.ofSeconds(8), limits.livenessTimeout());
    assertEquals(Duration.ofSeconds(129), limits.idleTimeout());
    assertEquals(
        ProxyOptions.quic(limits.streamsPerConnection())
            .withPathMtu(1300, true)
            .withLinkCapacity(10_000_000),
        ProxySetup.validate(config).quic());
  }
}
