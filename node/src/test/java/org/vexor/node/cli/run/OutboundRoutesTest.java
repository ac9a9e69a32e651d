package org.vexor.node.cli.run;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.vexor.node.cli.run.OutboundClients.HOST;
import static org.vexor.node.cli.run.OutboundClients.OK;
import static org.vexor.node.cli.run.OutboundClients.PLAIN_KINDS;
import static org.vexor.node.cli.run.OutboundClients.TLS_KINDS;
import static org.vexor.node.cli.run.OutboundClients.WRONG_HOST;

import io.grpc.Server;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.vexor.gateway.proxy.CredentialLoader;
import org.vexor.gateway.proxy.ProxyConfig;
import org.vexor.gateway.proxy.ProxySetup;
import org.vexor.gossip.bootstrap.IpEchoServer;
import org.vexor.masque.proxy.MasqueProxy;
import org.vexor.masque.proxy.resolve.Resolution;
import org.vexor.masque.proxy.tunnel.AccessLog;
import org.vexor.node.VexorProcess;
import org.vexor.node.settings.ConfigReader;
import org.vexor.node.settings.TomlTable;
import org.vexor.packet.Endpoint;
import org.vexor.quic.tls.LocalAuthority;
import org.vexor.quic.tls.TcpTlsContext;
import org.vexor.quic.tls.TlsOptions;
import org.vexor.runtime.status.Components;
import org.vexor.serve.aggregate.Aggregator;
import org.vexor.serve.aggregate.NodeRegistry;
import org.vexor.serve.dashboard.PageFeed;
import org.vexor.serve.http.HttpPort;
import org.vexor.serve.http.HttpSite;
import org.vexor.serve.http.ServerResponse;
import org.vexor.testkit.net.FreePorts;

/// Tests every kind of outbound connection over every route. When a proxy is used, the clients
/// cannot resolve the servers' host name, so a connection by name fails if it bypasses the proxy.
///
/// The clients run in a child process, [OutboundClients]. It connects repeatedly and prints `KIND:
/// RESULT` whenever a result changes, where `KIND` is a protocol such as `https`. Each TLS client
/// also connects to `WRONG_HOST`, a name that the servers' certificate does not cover, and reports
/// that as `KIND@WRONG_HOST`.
final class OutboundRoutesTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  enum Route {
    DIRECT,
    HTTP_PROXY,
    MASQUE_HTTP_3,
    MASQUE_HTTP_2
  }

  @TempDir private Path directory;
  private final ArrayDeque<AutoCloseable> resources = new ArrayDeque<>();

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }

  private <T extends AutoCloseable> T closeAfterTest(T resource) {
    resources.push(resource);
    return resource;
  }

  @ParameterizedTest
  @EnumSource
  void connectsVerifiesHostNamesAndSurvivesProxyOutages(Route route) throws Exception {
    var certificateAuthority =
        LocalAuthority.create(List.of(HOST), List.of(LOOPBACK), Instant.now(), new SecureRandom());
    certificateAuthority.save(directory.resolve("pki"));
    int proxyPort = FreePorts.reserve();
    VexorProcess clients = startClients(route, proxyPort, startServers(certificateAuthority));
    // In each of two rounds, the proxy is first down and then started. DIRECT has no proxy, so it
    // needs only one round.
    for (int round = 0; round < (route == Route.DIRECT ? 1 : 2); round++) {
      if (route != Route.DIRECT) {
        awaitAllResults(clients, result -> !result.equals(OK));
      }
      try (var _ = startProxy(route, proxyPort)) {
        awaitAllResults(clients, OK::equals);
        for (String kind : TLS_KINDS) {
          awaitResult(
              clients,
              kind + "@" + WRONG_HOST,
              result -> result.contains("No subject alternative"));
        }
      }
    }
    for (String line : clients.out()) {
      assertFalse(line.endsWith(WRONG_HOST + ": " + OK), line);
      assertFalse(line.matches(".*(secret|p@ss|p%40ss).*"), line);
    }
  }

  private static void awaitAllResults(VexorProcess clients, Predicate<String> isExpected) {
    Stream.concat(PLAIN_KINDS.stream(), TLS_KINDS.stream())
        .forEach(kind -> awaitResult(clients, kind, isExpected));
  }

  /// Waits until the latest result that the client process printed for `kind` satisfies
  /// `isExpected`.
  private static void awaitResult(VexorProcess clients, String kind, Predicate<String> isExpected) {
    clients.await(
        () ->
            clients.out().stream()
                .filter(line -> line.startsWith(kind + ": "))
                .reduce((_, latest) -> latest)
                .map(line -> line.substring(kind.length() + 2))
                .filter(isExpected)
                .isPresent());
  }

  /// Starts the servers, and returns their ports in the order in which [OutboundClients] takes them
  /// as arguments.
  private List<Integer> startServers(LocalAuthority certificateAuthority) throws Exception {
    HttpSite site =
        new Aggregator(
                Optional.empty(),
                new NodeRegistry(Optional.empty(), (_, _) -> {}, System::nanoTime),
                closeAfterTest(new PageFeed("aggregate", "1", new Components())))
            .site()
            .on(
                "POST",
                "/",
                _ -> ServerResponse.of("application/json", OfficeProxyTest.GET_SLOT_RESPONSE))
            .socket("/", new OfficeProxyTest.NoOpSocketListener());
    var ephemeralAddress = new InetSocketAddress(LOOPBACK, 0);
    var tls =
        TcpTlsContext.server(TlsOptions.of("http/1.1").withIdentity(certificateAuthority.server()));
    Path certificate = directory.resolve("pki/cert.pem");
    Path key = directory.resolve("pki/key.pem");
    return List.of(
        closeAfterTest(HttpPort.start(site, ephemeralAddress)).address().getPort(),
        closeAfterTest(HttpPort.start(site, Optional.of(tls), ephemeralAddress))
            .address()
            .getPort(),
        closeAfterTest(IpEchoServer.start(Endpoint.loopback(0), /* shredVersion= */ 7))
            .localEndpoint()
            .port(),
        startNats(certificate, key),
        startGrpc(certificate, key));
  }

  private int startGrpc(Path certificate, Path key) throws IOException {
    Server server =
        NettyServerBuilder.forAddress(
                new InetSocketAddress(LOOPBACK, 0),
                TlsServerCredentials.create(certificate.toFile(), key.toFile()))
            .addService(new HealthStatusManager().getHealthService())
            .build()
            .start();
    resources.push(server::shutdownNow);
    return server.getPort();
  }

  private int startNats(Path certificate, Path key) throws IOException {
    Optional<Path> program =
        Stream.of((System.getenv("PATH") + ":/usr/sbin").split(File.pathSeparator, -1))
            .map(each -> Path.of(each, "nats-server"))
            .filter(Files::isExecutable)
            .findFirst();
    assumeTrue(program.isPresent(), "nats-server is not installed");
    int port = FreePorts.reserve();
    Process server =
        new ProcessBuilder(
                program.get().toString(),
                "--addr=127.0.0.1",
                "--port=" + port,
                "--user=me",
                "--pass=secret",
                "--tls",
                "--tlscert=" + certificate,
                "--tlskey=" + key)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    resources.push(server::destroyForcibly);
    return port;
  }

  private VexorProcess startClients(Route route, int proxyPort, List<Integer> ports)
      throws IOException {
    Path hosts =
        Files.writeString(
            directory.resolve("hosts"),
            route == Route.DIRECT ? "127.0.0.1 " + HOST + " " + WRONG_HOST + "\n" : "");
    Files.writeString(
        directory.resolve("client.toml"),
        """
        [masque]
        enabled = %s
        proxy_host = "https://me:secret@127.0.0.1:%d"
        ca = "pki/ca.pem"
        http = ["%s"]
        policy = "require"
        """
            .formatted(
                route == Route.MASQUE_HTTP_3 || route == Route.MASQUE_HTTP_2,
                proxyPort,
                route == Route.MASQUE_HTTP_3 ? "3" : "2"));
    var environment = new HashMap<String, String>();
    environment.put("SSL_CERT_FILE", directory.resolve("pki/ca.pem").toString());
    environment.put("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1 -Djdk.net.hosts.file=" + hosts);
    if (route == Route.HTTP_PROXY) {
      environment.put("ALL_PROXY", "http://me:p%40ss@127.0.0.1:" + proxyPort);
    }
    String[] arguments =
        Stream.concat(Stream.of(directory), ports.stream())
            .map(Object::toString)
            .toArray(String[]::new);
    return closeAfterTest(VexorProcess.startClass(OutboundClients.class, environment, arguments));
  }

  private AutoCloseable startProxy(Route route, int port) throws Exception {
    return switch (route) {
      case DIRECT -> () -> {};
      case HTTP_PROXY -> new OfficeProxy(new InetSocketAddress(LOOPBACK, port));
      case MASQUE_HTTP_3, MASQUE_HTTP_2 -> startMasqueProxy(port);
    };
  }

  private MasqueProxy startMasqueProxy(int port) throws Exception {
    Files.writeString(directory.resolve("clients"), "basic me secret\n");
    String table =
        """
        [proxy]
        listen = "127.0.0.1:%d"
        cert = "pki/cert.pem"
        key = "pki/key.pem"
        auth = "clients"
        allow = ["127.0.0.0/8"]
        """
            .formatted(port);
    ProxyConfig config =
        new ConfigReader(TomlTable.read(Files.writeString(directory.resolve("proxy.toml"), table)))
            .read(ProxyConfig.class);
    return MasqueProxy.start(
        ProxySetup.options(config),
        ProxySetup.settings(config, new CredentialLoader(Optional.empty())),
        _ -> CompletableFuture.completedStage(new Resolution.Addresses(List.of(LOOPBACK))),
        AccessLog.NONE);
  }
}
