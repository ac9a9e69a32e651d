package org.vexor.node.cli.tunnel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.node.cli.CliRun;
import org.vexor.node.cli.HttpGet;
import org.vexor.node.cli.RunningCommand;
import org.vexor.node.cli.proxy.PemIdentity;
import org.vexor.node.cli.proxy.RunningProxy;
import org.vexor.node.status.StatusClient;
import org.vexor.packet.Endpoint;
import org.vexor.testkit.EffectOf;
import org.vexor.testkit.net.UdpEcho;

/// The options of `tunnel udp` and `tunnel socks`, and those with which `doctor` reaches a proxy.
final class TunnelOptionsTest {
  private static final int TIMEOUT_MS = 60_000;

  @TempDir private static Path directory;

  private static UdpEcho echo;

  /// A proxy with a CA, which requires a password.
  private static RunningProxy passwordProxy;

  /// A proxy with a pinned key, which requires a client certificate.
  private static RunningProxy certificateProxy;

  private static List<String> passwordOptions;
  private static List<String> certificateOptions;

  @BeforeAll
  static void startProxies() throws Exception {
    echo = UdpEcho.start();
    passwordProxy = RunningProxy.selfSigned(directory, RunningProxy.authentication(directory));
    passwordOptions =
        List.of(
            "--proxy=" + passwordProxy.address(),
            "--ca=" + passwordProxy.ca(),
            "--auth=alice:secret",
            "--http-versions=2");
    PemIdentity server = PemIdentity.create(directory);
    PemIdentity client = PemIdentity.create(directory);
    certificateProxy =
        RunningProxy.start(
            directory,
            RunningProxy.Source.FILE,
            RunningProxy.LOOPBACK
                + "cert = '%s'\nkey = '%s'\nclient_ca = '%s'"
                    .formatted(server.certificate(), server.key(), client.certificate()));
    certificateOptions =
        List.of(
            "--proxy=" + certificateProxy.address(),
            "--proxy-key=" + server.hexKey(),
            "--cert=" + client.certificate(),
            "--key=" + client.key());
  }

  @AfterAll
  static void stopProxies() {
    passwordProxy.close();
    certificateProxy.close();
    echo.close();
  }

  /// Starts a tunnel, and waits until it is connected to the proxy.
  private static RunningCommand start(String mode, List<String> access, String... options) {
    RunningCommand tunnel =
        RunningCommand.start(
            "tunnel",
            mode,
            mode.equals("udp") ? List.of("--target=127.0.0.1:" + echo.port()) : List.of(),
            "--listen=127.0.0.2:0",
            "--json",
            "--status-socket=" + directory.resolve("s"),
            access,
            List.of(options));
    tunnel.awaitOut("\"event\":\"proxy\",\"state\":\"ready");
    return tunnel;
  }

  private static InetSocketAddress listenAddress(RunningCommand tunnel) {
    return Endpoint.parse(tunnel.awaitOut("\"address\":\"(127\\.0\\.0\\.2:\\d+)").group(1))
        .toSocketAddress();
  }

  /// Sends datagrams from a new socket until one is echoed.
  private static void awaitEcho(RunningCommand tunnel, int bytes) throws IOException {
    try (var channel = DatagramChannel.open()) {
      channel.connect(listenAddress(tunnel)).configureBlocking(false);
      tunnel.await(
          () -> {
            try {
              channel.write(ByteBuffer.allocate(bytes));
              return channel.read(ByteBuffer.allocate(bytes)) == bytes;
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
    }
  }

  /// Sends an HTTP CONNECT request for `server` on `socket`, and returns the status code, or 0 if
  /// the connection is closed.
  private static int connect(
      Socket socket, RunningCommand tunnel, ServerSocket server, String credentials)
      throws IOException {
    socket.connect(listenAddress(tunnel));
    socket.setSoTimeout(TIMEOUT_MS);
    String request =
        "CONNECT 127.0.0.1:%d HTTP/1.1\r\nHost: a\r\nProxy-Authorization: Basic %s\r\n\r\n"
            .formatted(
                server.getLocalPort(),
                Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8)));
    try {
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      byte[] start = socket.getInputStream().readNBytes("HTTP/1.1 200".length());
      return start.length == 0
          ? 0
          : Integer.parseInt(
              new String(start, StandardCharsets.UTF_8).substring("HTTP/1.1 ".length()));
    } catch (SocketException _) {
      return 0;
    }
  }

  private static ServerSocket tcpServer() throws IOException {
    return new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
  }

  private static void assertCarriesTraffic(String mode, RunningCommand tunnel) throws IOException {
    if (mode.equals("udp")) {
      awaitEcho(tunnel, 8);
    } else {
      try (var server = tcpServer();
          var socket = new Socket()) {
        assertEquals(200, connect(socket, tunnel, server, "any:any"));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"udp", "socks"})
  @EffectOf({
    "tunnel udp --target",
    "tunnel udp --listen",
    "tunnel udp --json",
    "tunnel udp --proxy",
    "tunnel udp --ca",
    "tunnel udp --auth",
    "tunnel udp --http-versions",
    "tunnel udp --metrics",
    "tunnel udp --status-socket",
    "tunnel socks --listen",
    "tunnel socks --json",
    "tunnel socks --proxy",
    "tunnel socks --ca",
    "tunnel socks --auth",
    "tunnel socks --http-versions",
    "tunnel socks --metrics",
    "tunnel socks --status-socket"
  })
  void connectsWithAPasswordAndReportsItsState(String mode) throws Exception {
    try (RunningCommand tunnel = start(mode, passwordOptions, "--metrics=0")) {
      assertCarriesTraffic(mode, tunnel);

      assertEquals(200, HttpGet.of(tunnel.awaitErr("(http://\\S+/metrics)").group(1)).status());
      assertEquals(
          2, StatusClient.query(directory.resolve("s")).findPath("http_version_now").asInt());
    }
  }

  @Test
  void carriesADatagramOfThePrintedSize() throws Exception {
    try (RunningCommand tunnel = start("udp", passwordOptions)) {
      String bytes = tunnel.awaitOut("largest_datagram.*\"bytes\":\"(\\d+)").group(1);
      awaitEcho(tunnel, Integer.parseInt(bytes));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"udp", "socks"})
  @EffectOf({
    "tunnel udp --proxy-key", "tunnel udp --cert", "tunnel udp --key",
    "tunnel socks --proxy-key", "tunnel socks --cert", "tunnel socks --key"
  })
  void connectsWithACertificateToAPinnedProxy(String mode) throws Exception {
    try (RunningCommand tunnel = start(mode, certificateOptions)) {
      assertCarriesTraffic(mode, tunnel);
    }
  }

  @Test
  @EffectOf("tunnel udp --tunnels")
  void aSecondSenderEvictsTheOnlyTunnel() throws Exception {
    try (RunningCommand tunnel = start("udp", certificateOptions, "--tunnels=1")) {
      awaitEcho(tunnel, 8);
      awaitEcho(tunnel, 8);

      JsonNode summary =
          new ObjectMapper().readTree(tunnel.stop().out().lines().toList().getLast());
      assertTrue(summary.path("tunnels_evicted").asInt() > 0, summary::toString);
    }
  }

  @Test
  @EffectOf("tunnel socks --socks-auth")
  void refusesAWrongSocksPassword() throws Exception {
    try (RunningCommand tunnel = start("socks", certificateOptions, "--socks-auth=me:right");
        var server = tcpServer();
        var first = new Socket();
        var second = new Socket()) {
      assertEquals(407, connect(first, tunnel, server, "me:wrong"));
      assertEquals(200, connect(second, tunnel, server, "me:right"));
    }
  }

  @Test
  @EffectOf("tunnel socks --tunnels")
  void refusesASecondConnection() throws Exception {
    try (RunningCommand tunnel = start("socks", certificateOptions, "--tunnels=1");
        var server = tcpServer();
        var first = new Socket();
        var second = new Socket()) {
      assertEquals(200, connect(first, tunnel, server, "any:any"));
      assertNotEquals(200, connect(second, tunnel, server, "any:any"));
    }
  }

  private static JsonNode doctor(Object... options) throws IOException {
    CliRun run = RunningCommand.run("doctor", "--json", List.of(RunningCommand.flatten(options)));
    return new ObjectMapper().readTree(run.out());
  }

  @Test
  @EffectOf({
    "doctor --proxy",
    "doctor --ca",
    "doctor --auth",
    "doctor --http-versions",
    "doctor --echo",
    "doctor --json"
  })
  void doctorChecksTheChosenVersionWithTheEchoServer() throws Exception {
    try (var server = UdpEcho.start()) {
      JsonNode report = doctor(passwordOptions, "--echo=127.0.0.1:" + server.port());

      assertEquals("HTTP/2", report.path("http").asText(), report::toString);
      assertTrue(server.datagrams() > 0, report::toString);
    }
  }

  @Test
  @EffectOf({"doctor --proxy-key", "doctor --cert", "doctor --key"})
  void doctorConnectsWithACertificateToAPinnedProxy() throws Exception {
    JsonNode report = doctor(certificateOptions, "--http-versions=2");

    assertEquals("HTTP/2", report.path("http").asText(), report::toString);
  }
}
