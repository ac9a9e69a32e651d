package org.vexor.masque.client;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.http.FlowDrop;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RecordedTunnel;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.quic.tls.PeerTrust;
import org.vexor.quic.tls.TlsOptions;
import org.vexor.testkit.net.FreePorts;

/// Tests our client against the proxy of masque-go, a third-party implementation in Go.
final class MasqueGoProxyTest {
  private final MasqueLab lab = new MasqueLab();
  @TempDir private Path directory;
  private int port;
  private PeerProgram proxy;

  @BeforeEach
  void startProxy() throws Exception {
    port = FreePorts.reserve();
    proxy = launchProxy("-self-signed", directory.toString());
    MasqueLab.await("the proxy's CA certificate", () -> Files.exists(directory.resolve("ca.pem")));
  }

  private String file(String name) {
    return directory.resolve(name).toString();
  }

  private UriTemplate template() {
    return UriTemplate.ofProxy("https://127.0.0.1:" + port);
  }

  private PeerProgram launchProxy(String... certificateArguments) throws Exception {
    var arguments = new ArrayList<>(List.of(certificateArguments));
    arguments.addAll(List.of("-b", "127.0.0.1:" + port, "-t", template().toString()));
    return lab.register(
        PeerProgram.start("masque-proxy", arguments.toArray(String[]::new)), PeerProgram::close);
  }

  @AfterEach
  void closeLab() {
    lab.close();
  }

  private MasqueClient client() {
    TlsOptions tls =
        TlsOptions.of(HttpVersion.HTTP_3.alpn())
            .withTrust(PeerTrust.authorities(directory.resolve("ca.pem")));
    return lab.register(
        MasqueClient.start(
            ClientOptions.of(template(), tls), Optional.of(lab.transport), Optional.empty()),
        MasqueClient::close);
  }

  /// Starts a UDP echo server and returns its address as `host:port`.
  private String startEchoServer(String host) throws Exception {
    String target = host + ":" + FreePorts.reserve();
    String bind = target.replace("localhost", "127.0.0.1");
    lab.register(PeerProgram.start("udp-echo", "-b", bind), PeerProgram::close);
    return target;
  }

  private static final class Recorder implements TunnelListener {
    private final Queue<byte[]> received = new ConcurrentLinkedQueue<>();

    @Override
    public void payload(UdpTunnel tunnel, ByteBuf payload) {
      received.add(ByteBufUtil.getBytes(payload));
    }
  }

  /// Sends a payload of `length` bytes every 300 ms until its echo arrives, and checks the echo.
  /// Resending is needed because datagrams can be lost, and the echo server may still be starting.
  private static void assertEcho(UdpTunnel tunnel, Recorder recorder, int length) {
    byte[] payload = RecordedTunnel.bytes(length);
    long[] lastSentNs = {0};
    MasqueLab.await(
        () ->
            length + " echoed bytes on " + tunnel + ": " + tunnel.state() + " " + tunnel.counters(),
        () -> {
          long nowNs = System.nanoTime();
          if (nowNs - lastSentNs[0] > Duration.ofMillis(300).toNanos()) {
            lastSentNs[0] = nowNs;
            boolean _ = tunnel.send(Unpooled.wrappedBuffer(payload));
          }
          return recorder.received.stream().anyMatch(each -> each.length == length);
        });
    assertArrayEquals(
        payload,
        recorder.received.stream().filter(each -> each.length == length).findFirst().orElseThrow());
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "[::1]", "localhost"})
  void echoesPayloadsOfAllSizes(String host) throws Exception {
    var recorder = new Recorder();
    UdpTunnel tunnel = client().open(UdpTarget.of(startEchoServer(host)), recorder);
    for (int length : new int[] {1, 64, 1_100, 0}) {
      assertEcho(tunnel, recorder, length);
    }
    var open = assertInstanceOf(TunnelState.Open.class, tunnel.state());
    assertTrue(open.datagrams());
    MasqueLab.await("path MTU discovery", () -> tunnel.maxPayloadBytes() > 1_400);
    assertEcho(tunnel, recorder, 1_200);
    int maxPayload = tunnel.maxPayloadBytes();
    assertTrue(tunnel.send(Unpooled.wrappedBuffer(new byte[maxPayload + 1])));
    MasqueLab.await(
        "the oversized payload to be dropped",
        () -> tunnel.counters().flow().containsKey(FlowDrop.SEND_TOO_LARGE));
    assertEquals(0, tunnel.counters().capsulesSent());
  }

  @Test
  void anUnresolvableNameIsRefusedWith502() {
    UdpTunnel tunnel = client().open(UdpTarget.of("no-such-host.invalid:53"), new Recorder());
    MasqueLab.await(
        "the tunnel to be refused", () -> tunnel.state() instanceof TunnelState.Refused);
    assertEquals(502, ((TunnelState.Refused) tunnel.state()).status());
  }

  @Test
  void reopensTunnelsAfterAProxyRestart() throws Exception {
    MasqueClient client = client();
    UdpTarget target = UdpTarget.of(startEchoServer("127.0.0.1"));
    List<UdpTunnel> tunnels = new ArrayList<>();
    List<Recorder> recorders = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      recorders.add(new Recorder());
      tunnels.add(client.open(target, recorders.get(i)));
    }
    for (int i = 0; i < 100; i++) {
      assertEcho(tunnels.get(i), recorders.get(i), 100 + i);
    }
    proxy.kill();
    MasqueLab.await(
        () -> "all tunnels to be lost; client status: " + client.status(),
        () -> tunnels.stream().allMatch(each -> each.state() instanceof TunnelState.Lost));
    ClientLab.awaitPhase(client, ClientStatus.Phase.UNREACHABLE);
    PeerProgram _ = launchProxy("-cert", file("cert.pem"), "-key", file("key.pem"));

    MasqueLab.await(
        () -> "all tunnels to reopen; client status: " + client.status(),
        () -> tunnels.stream().allMatch(each -> each.state() instanceof TunnelState.Open));

    for (int i = 0; i < 100; i++) {
      recorders.get(i).received.clear();
      assertEcho(tunnels.get(i), recorders.get(i), 200 + i);
    }
  }
}
