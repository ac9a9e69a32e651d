package org.vexor.gateway.masque;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.gateway.masque.ProxyVerdict.Kind;
import org.vexor.gateway.proxy.CredentialLoader;
import org.vexor.gateway.proxy.ProxyConfig;
import org.vexor.gateway.proxy.ProxyConfigs;
import org.vexor.gateway.proxy.ProxySetup;
import org.vexor.gateway.tunnel.TunnelEvents;
import org.vexor.gateway.tunnel.TunnelMode;
import org.vexor.gateway.tunnel.TunnelRunner;
import org.vexor.masque.ProxyClient;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.NoopStreamListener;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.local.ListenerLimits;
import org.vexor.masque.local.TunnelObserver;
import org.vexor.masque.local.UdpForwarder;
import org.vexor.masque.proxy.MasqueProxy;
import org.vexor.masque.proxy.ProxyOptions;
import org.vexor.masque.proxy.inbound.TcpListener;
import org.vexor.masque.proxy.limit.ProxyLimits;
import org.vexor.masque.proxy.outbound.Upstream;
import org.vexor.masque.proxy.request.Refusal;
import org.vexor.masque.proxy.request.RefusalReason;
import org.vexor.masque.proxy.resolve.SystemResolver;
import org.vexor.masque.proxy.tunnel.TunnelKind;
import org.vexor.masque.proxy.tunnel.TunnelRecord;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.runtime.health.JobHealth;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.testkit.Await;
import org.vexor.testkit.ProxyFiles;

final class TunnelHealthTest {
  private static final UdpTarget ALLOWED = UdpTarget.of("127.0.0.1:9");
  private static final UdpTarget DENIED = UdpTarget.of("[::1]:9");

  @TempDir private Path directory;
  private final Deque<AutoCloseable> resources = new ArrayDeque<>();
  private final List<TunnelRecord> accessLog = new CopyOnWriteArrayList<>();
  private final AtomicLong nowNs = new AtomicLong();

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }

  private ProxyConfig config(String extra) throws Exception {
    Path file = ProxyFiles.write(directory, "127.0.0.1:0", "[\"127.0.0.0/8\"]", extra);
    return ProxyConfigs.read(file);
  }

  private MasqueProxy proxy(String extra, Optional<Upstream> upstream) throws Exception {
    ProxyConfig config = config(extra);
    MasqueProxy proxy =
        MasqueProxy.start(
            ProxySetup.options(config),
            ProxySetup.settings(config, new CredentialLoader(Optional.empty())),
            new SystemResolver(Duration.ofSeconds(5), 8),
            accessLog::add,
            Optional.empty(),
            Optional.empty(),
            upstream);
    resources.push(proxy);
    return proxy;
  }

  private MasqueProxy proxy(String extra) throws Exception {
    return proxy(extra, Optional.empty());
  }

  private MasqueClient client(MasqueProxy proxy, String version) throws Exception {
    return client(proxy.localAddress().getPort(), version);
  }

  private MasqueClient client(int port, String version) throws Exception {
    return proxyClient(port, version).client();
  }

  private ProxyClient proxyClient(int port, String version) throws Exception {
    var access =
        new ProxyAccess(
            "127.0.0.1:" + port,
            Optional.of(ProxyFiles.caCertificate(directory)),
            Optional.empty(),
            Optional.of("bob:secret"),
            Optional.empty(),
            Optional.empty(),
            List.of(version));
    ProxyClient client = ProxyClient.start(access.options());
    resources.push(client);
    return client;
  }

  private String auth(String lines) throws Exception {
    return "auth = '%s'".formatted(Files.writeString(directory.resolve("auth"), lines));
  }

  private TunnelHealth health(MasqueClient client, ProxyProbe probe) {
    return new TunnelHealth(client, probe, "--auth", nowNs::get);
  }

  private void awaitWorking(TunnelHealth health) {
    Await.drive(
        () -> health.problem().toString(),
        () -> health.problem().isEmpty(),
        () -> health.poll(0, Optional.empty()));
  }

  private void passTimeout() {
    nowNs.addAndGet(JobHealth.TIMEOUT.toNanos() + 1);
  }

  private Problem awaitProblem(TunnelHealth health, String reason) {
    Await.drive(
        () -> health.problem().toString(),
        () -> health.problem().filter(each -> each.reason().contains(reason)).isPresent(),
        () -> {
          health.poll(0, Optional.empty());
          passTimeout();
        });
    return health.problem().orElseThrow();
  }

  @Test
  void oversizedDatagramsOverTcpCountAsDrops() throws Exception {
    ProxyClient proxy = proxyClient(proxy("").localAddress().getPort(), "2");
    DropHealth drops = DropHealth.of(proxy.client(), proxy::oversizedDatagrams, nowNs::get);
    var anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (UdpForwarder front =
            UdpForwarder.start(
                proxy.transport(),
                proxy.client(),
                ALLOWED,
                anyPort,
                ListenerLimits.DEFAULT,
                TunnelObserver.NONE);
        var application = new DatagramSocket(anyPort)) {
      for (int second = 0; second <= JobHealth.TIMEOUT.toSeconds() + 1; second++) {
        long before = proxy.oversizedDatagrams();
        application.send(new DatagramPacket(new byte[3_000], 3_000, front.address()));
        Await.until(() -> proxy.oversizedDatagrams() > before);
        nowNs.addAndGet(Duration.ofSeconds(1).toNanos());
        drops.sample();
      }
    }
    assertTrue(drops.problem().orElseThrow().reason().contains("100 % exceed the path MTU"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"3", "2", "1.1"})
  void probesAreNeitherLoggedNorCounted(String version) throws Exception {
    MasqueProxy proxy = proxy(auth("basic bob secret\n"));
    MasqueClient client = client(proxy, version);
    awaitWorking(health(client, ProxyProbe.ofAdmission(client)));
    awaitWorking(health(client, ProxyProbe.ofTargets(client, List.of(DENIED, ALLOWED))));
    assertEquals(List.of(), accessLog);
    assertEquals(
        0, Arrays.stream(HttpVersion.values()).mapToLong(proxy.counters()::requests).sum());
    assertEquals(0, proxy.counters().granted(TunnelKind.UDP));
    assertEquals(0, proxy.counters().refused(RefusalReason.PROHIBITED));
    assertEquals(0, proxy.admission().quotas().tunnels());
    Await.until(() -> proxy.sockets().openSockets() == 0);
  }

  @Test
  void anIdleClientNoticesRevokedCredentialsAndTheProxyLogsThem() throws Exception {
    MasqueProxy proxy = proxy(auth("basic bob secret\n"));
    MasqueClient client = client(proxy, "3");
    TunnelHealth health = health(client, ProxyProbe.ofAdmission(client));
    awaitWorking(health);
    proxy.settings(
        ProxySetup.settings(
            config(auth("basic carol secret\n")), new CredentialLoader(Optional.empty())));
    assertEquals("set valid proxy credentials: --auth FILE", awaitProblem(health, "407").action());
    assertEquals(ComponentStatus.State.OFF, new ClientRow(health).status().getFirst().state());
    Await.until(() -> !accessLog.isEmpty());
    assertEquals(407, accessLog.getFirst().status());
  }

  @Test
  void failsIfEveryTargetIsRefused() throws Exception {
    MasqueClient client = client(proxy(""), "2");
    TunnelHealth health = health(client, ProxyProbe.ofTargets(client, List.of(DENIED)));
    assertTrue(awaitProblem(health, "destination_ip_prohibited").action().contains("--allow"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"3", "2", "1.1"})
  void worksWithAProxyThatOffersOnlyTcp(String version) throws Exception {
    MasqueClient client = client(proxy("transports = ['tcp']"), version);
    awaitWorking(health(client, ProxyProbe.ofAdmission(client)));
    assertEquals(List.of(), accessLog);
  }

  @Test
  void trafficOutweighsARefusedProbeAndAnOpenTunnelNeedsOnlyAResponse() throws Exception {
    MasqueClient client = client(proxy("[proxy.limits]\ntunnels = 1"), "3");
    var tunnel = client.open(ALLOWED, (_, _) -> {});
    Await.until(() -> tunnel.state() instanceof TunnelState.Open);
    TunnelHealth health = health(client, ProxyProbe.ofAdmission(client));
    var _ = awaitProblem(health, "tunnel limit is reached");
    health.poll(1, Optional.empty());
    assertEquals(Optional.empty(), health.problem());
    awaitWorking(health(client, ProxyProbe.ofConnection(client)));
  }

  @Test
  void failingTrafficOutweighsAnAcceptedProbe() throws Exception {
    MasqueClient client = client(proxy(""), "3");
    TunnelHealth health = health(client, ProxyProbe.ofAdmission(client));
    awaitWorking(health);
    passTimeout();
    health.poll(0, Optional.of(new Problem("connection limit reached", "raise it")));
    assertTrue(health.problem().orElseThrow().reason().endsWith(": connection limit reached"));
  }

  @Test
  void aProbeReachesTheUpstreamProxy() throws Exception {
    MasqueProxy upstream = proxy("name = 'upstream'");
    MasqueClient client = client(proxy("", Optional.of(new Upstream(client(upstream, "2")))), "3");
    TunnelHealth health = health(client, ProxyProbe.ofAdmission(client));
    awaitWorking(health);
    assertEquals(List.of(), accessLog);
    upstream.close();
    var _ = awaitProblem(health, "no response from the upstream proxy");
  }

  @Test
  void aProxyThatIgnoresTheProbeFieldMayDenyItsTarget() throws Exception {
    for (ResponseHead denial :
        List.of(
            Refusal.of(RefusalReason.PROHIBITED, "").response("other"),
            new ResponseHead(403, FieldLines.EMPTY))) {
      MasqueClient client = client(server(denial), "2");
      awaitWorking(health(client, ProxyProbe.ofAdmission(client)));
    }
  }

  @Test
  void aWebServerIsNotAProxy() throws Exception {
    MasqueClient client = client(server(new ResponseHead(404, FieldLines.EMPTY)), "1.1");
    var _ = awaitProblem(health(client, ProxyProbe.ofAdmission(client)), "answered 404");
  }

  @Test
  void aNodeReportsAProxyThatStopsRespondingToRequests() throws Exception {
    var isResponding = new AtomicBoolean(true);
    MasqueClient client =
        client(server(new ResponseHead(200, FieldLines.EMPTY), isResponding), "2");
    try (var executor = Executors.newSingleThreadScheduledExecutor()) {
      var check = new ProxyHealthCheck(client, Optional.empty(), executor, nowNs::get, _ -> {});
      Await.until(check.verdict()::toString, () -> check.verdict().kind() == Kind.READY);
      isResponding.set(false);
      Await.until(
          () -> check.verdict().toString(),
          () -> {
            nowNs.addAndGet(JobHealth.TIMEOUT.toNanos() + 1);
            return check.verdict().kind() == Kind.SILENT;
          });
      check.close();
    }
  }

  private int server(ResponseHead response) throws Exception {
    return server(response, new AtomicBoolean(true));
  }

  /// Starts a TLS server that gives every request the same response, and returns its port.
  private int server(ResponseHead response, AtomicBoolean isResponding) throws Exception {
    var loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    resources.push(() -> loops.shutdownGracefully(0, 0, TimeUnit.SECONDS).sync());
    ProxyOptions options = ProxySetup.options(config(""));
    var server =
        new TcpListener(
            options.listen(),
            loops,
            options.tls(),
            ProxyLimits.DEFAULT,
            _ ->
                (stream, _) -> {
                  if (isResponding.get()) {
                    stream.respond(response, true);
                  }
                  return NoopStreamListener.STREAM;
                });
    resources.push(server);
    return server.address().getPort();
  }

  @Test
  void aClientWithoutAConnectionNamesTheFix() throws Exception {
    MasqueProxy proxy = proxy("");
    MasqueClient client = client(proxy, "1.1");
    TunnelHealth health = health(client, ProxyProbe.ofAdmission(client));
    awaitWorking(health);
    proxy.close();
    assertFalse(awaitProblem(health, "unreachable: ").action().isEmpty());
  }

  /// An IP tunnel is not ready as soon as its stream ends, which is before the job's timeout.
  @Test
  void aLostConnectionIsTheReasonForALostTunnel() throws Exception {
    MasqueProxy proxy = proxy("");
    ProxyClient client = proxyClient(proxy.localAddress().getPort(), "2");
    var isLost = new AtomicBoolean();
    TunnelMode mode =
        new TunnelMode() {
          @Override
          public Optional<Problem> problem() {
            return Optional.of(new Problem("the tunnel closed", "")).filter(_ -> isLost.get());
          }

          @Override
          public long received() {
            return System.nanoTime();
          }

          @Override
          public void close() {}
        };
    try (var runner =
        new TunnelRunner(client, new TunnelEvents("proxy", _ -> {}), (_, _) -> mode)) {
      Await.until(() -> client.client().status().version().isPresent());
      runner.run(() -> runner.problem().map(Problem::reason).isEmpty());
      isLost.set(true);
      assertTrue(runner.problem().map(Problem::reason).isPresent());

      proxy.close();
      Await.until(() -> client.client().status().version().isEmpty());
      String reason = runner.problem().map(Problem::reason).orElseThrow();
      assertTrue(reason.contains("unreachable: "), reason);
    }
  }
}
