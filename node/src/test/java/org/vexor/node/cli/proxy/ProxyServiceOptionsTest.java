package org.vexor.node.cli.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.client.UdpTunnel;
import org.vexor.masque.http.RequestFailure;
import org.vexor.masque.http.RequestStream;
import org.vexor.masque.http.ResponseHandler;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.StreamListener;
import org.vexor.masque.ip.IpRange;
import org.vexor.masque.ip.IpScope;
import org.vexor.masque.ip.client.IpConfiguration;
import org.vexor.masque.ip.client.IpTunnel;
import org.vexor.masque.ip.client.IpTunnelListener;
import org.vexor.masque.ip.port.IpPort;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.node.cli.CliRun;
import org.vexor.node.cli.RunningCommand;
import org.vexor.node.cli.proxy.RunningProxy.Source;
import org.vexor.packet.EngineThread;
import org.vexor.quic.tls.LocalAuthority;
import org.vexor.quic.tls.TlsIdentity;
import org.vexor.testkit.EffectOf;
import org.vexor.testkit.net.UdpEcho;

/// The settings that determine what a proxy offers, each as an option and as a key of `[proxy]`.
@ParameterizedClass
@EnumSource(Source.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // NullAway does not know @BeforeParameterizedClassInvocation.
final class ProxyServiceOptionsTest {
  @TempDir private static Path directory;

  @Parameter Source source = Source.FILE;

  private Path accessLog;
  private UdpEcho echo;
  private RunningProxy proxy;
  private MasqueClient client;

  @BeforeParameterizedClassInvocation
  void start(Source settingsSource) throws Exception {
    echo = UdpEcho.start();
    accessLog = directory.resolve(settingsSource + ".log");
    proxy =
        RunningProxy.start(
            directory,
            settingsSource,
            RunningProxy.authentication(directory)
                + """
                listen = '127.0.0.2:0'
                self_signed = '%pki'
                names = ['proxy.example']
                allow = ['127.0.0.0/8']
                deny = ['127.0.0.9/32']
                transports = ['udp']
                log_targets = true
                cores = 2
                bound_udp = ['127.0.0.3']
                bound_udp_ports = '21500-21600'
                ip_pool = ['198.18.7.0/24']
                ip_routes = ['198.51.100.0/24']
                ip_egress = 'none'
                ip_addresses_per_client = 1
                """
                + "access_log = '%s'\n".formatted(accessLog));
    client = proxy.connect("alice:secret@");
    proxy.command().await(() -> client.status().version().isPresent());
  }

  @AfterParameterizedClassInvocation
  void stop() {
    proxy.close();
    echo.close();
  }

  private String target() {
    return "127.0.0.1:" + echo.port();
  }

  @Test
  @EffectOf({
    "proxy --listen",
    "[proxy] listen",
    "proxy --self-signed",
    "[proxy] self_signed",
    "proxy --allow",
    "[proxy] allow",
    "proxy --deny",
    "[proxy] deny",
    "proxy --status-socket"
  })
  void opensTunnelsToAllowedTargetsOnly() {
    assertTrue(proxy.address().startsWith("127.0.0.2:"), proxy.address());
    assertEquals(200, proxy.status(client, target()));
    assertEquals(403, proxy.status(client, "127.0.0.9:" + echo.port()));
    assertTrue(proxy.metric("refused_prohibited") > 0);
  }

  @Test
  @EffectOf({"proxy --auth", "[proxy] auth"})
  void refusesAWrongPassword() throws Exception {
    assertEquals(407, proxy.status(proxy.connect("alice:wrong@"), target()));
  }

  @Test
  @EffectOf({"proxy --cert-name", "[proxy] names"})
  void theCertificateHasTheAdditionalName() {
    TlsIdentity server = LocalAuthority.load(proxy.ca().resolveSibling("")).orElseThrow().server();
    assertTrue(server.names().names().contains("proxy.example"), server.names()::toString);
  }

  @Test
  @EffectOf({"proxy --udp", "[proxy] transports"})
  void refusesTcp() throws Exception {
    try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var request = new RecordedRequest();
      client.connectTcp("127.0.0.1:" + server.getLocalPort(), request);
      assertEquals(403, request.status.get(1, TimeUnit.MINUTES));
    }
  }

  @Test
  @EffectOf({
    "proxy --access-log",
    "[proxy] access_log",
    "proxy --log-targets",
    "[proxy] log_targets"
  })
  void logsAFinishedRequestWithItsTarget() {
    proxy.open(client, target()).close();
    proxy.command().await(() -> readAccessLog().contains("\"target\":\"" + target()));
  }

  private String readAccessLog() {
    try {
      return Files.readString(accessLog);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  @EffectOf({"proxy --cores", "[proxy] cores"})
  void runsAnEventLoopPerCore() {
    assertEquals(2, proxy.command().threads("proxy-packets").size());
  }

  @Test
  @EffectOf({"proxy --bound-udp", "proxy --bound-udp-ports"})
  void offersAPublicPortFromItsRange() {
    try (UdpTunnel tunnel = client.bind((_, _) -> {})) {
      proxy.command().await(() -> !(tunnel.state() instanceof TunnelState.Opening));
      assertTrue(
          tunnel.publicAddresses().toString().matches("\\[127\\.0\\.0\\.3:215\\d\\d]"),
          () -> tunnel.state() + " " + tunnel.publicAddresses());
    }
  }

  @Test
  @EffectOf({
    "proxy --ip-pool",
    "[proxy] ip_pool",
    "proxy --ip-route",
    "[proxy] ip_routes",
    "proxy --ip-addresses-per-client",
    "[proxy] ip_addresses_per_client"
  })
  void givesAClientOneAddressAndTheRoutes() throws Exception {
    try (var first = new RecordedIpTunnel(client)) {
      IpConfiguration configuration = first.configuration.get(1, TimeUnit.MINUTES);
      assertTrue(
          configuration.addresses().getFirst().toString().startsWith("198.18.7."),
          configuration::toString);
      assertEquals(
          List.of(IpRange.of(Network.parse("198.51.100.0/24"), 0)), configuration.routes());

      try (var second = new RecordedIpTunnel(client)) {
        assertThrows(ExecutionException.class, () -> second.configuration.get(1, TimeUnit.MINUTES));
      }
    }
  }

  @Test
  @EffectOf({"proxy --ip-egress", "[proxy] ip_egress"})
  void createsNoInterfaceWithoutEgress() throws Exception {
    assertTrue(
        NetworkInterface.networkInterfaces()
            .flatMap(NetworkInterface::inetAddresses)
            .noneMatch(address -> address.getHostAddress().startsWith("198.18.7.")));
    proxy.command().awaitOut("no egress");
  }

  @Test
  @EffectOf({"proxy --backend", "[proxy] backend", "proxy --interface", "[proxy] interface"})
  void opensTheChosenBackendOnTheChosenInterface() throws Exception {
    String settings =
        RunningProxy.LOOPBACK
            + "self_signed = '%s'\nbackend = 'af_xdp'\ninterface = 'gone7'\n"
                .formatted(directory.resolve("pki"));

    CliRun run =
        RunningCommand.run(
            "proxy", source.arguments(directory, settings), "--seconds=1", "--status-socket=none");

    assertEquals(2, run.exitCode(), run::toString);
    assertTrue(run.err().contains("gone7 does not exist"), run.err());
  }

  /// Records the status code of the response to a request.
  private static final class RecordedRequest implements ResponseHandler, StreamListener {
    final CompletableFuture<Integer> status = new CompletableFuture<>();

    @Override
    public StreamListener response(RequestStream stream, ResponseHead head) {
      status.complete(head.status());
      return this;
    }

    @Override
    public void failed(RequestFailure failure) {
      status.completeExceptionally(new IOException(failure.toString()));
    }

    @Override
    public void data(ByteBuf bytes) {}

    @Override
    public void finished() {}

    @Override
    public void aborted(long code) {}

    @Override
    public void closed() {}
  }

  /// An IP tunnel without an interface, which records its first configuration or failure.
  private static final class RecordedIpTunnel implements IpPort, IpTunnelListener {
    final CompletableFuture<IpConfiguration> configuration = new CompletableFuture<>();
    private final IpTunnel tunnel;

    RecordedIpTunnel(MasqueClient client) {
      UriTemplate template = UriTemplate.parseIp("https://proxy" + UriTemplate.DEFAULT_IP_PATH);
      tunnel = IpTunnel.open(client, template, IpScope.ALL, this, this);
    }

    @Override
    public void configured(IpConfiguration received) {
      if (!received.addresses().isEmpty() && !received.routes().isEmpty()) {
        configuration.complete(received);
      }
    }

    @Override
    public void lost(String reason) {
      configuration.completeExceptionally(new IOException(reason));
    }

    @Override
    public void start(IpPort.Receiver receiver, Optional<EngineThread> engineThread) {}

    @Override
    public void send(ByteBuf packet) {}

    @Override
    public void close() {
      tunnel.close();
    }
  }
}
