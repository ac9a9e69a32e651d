package org.vexor.masque.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.FlowCounters;
import org.vexor.masque.http.FlowDrop;
import org.vexor.masque.http.FlowEnd;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RecordedTunnel;
import org.vexor.masque.http.RequestFailure;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.RequestStream;
import org.vexor.masque.http.ResponseHandler;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.StreamListener;
import org.vexor.masque.http.UdpFlow;
import org.vexor.masque.http3.Http3Options;
import org.vexor.masque.proxy.access.AccessList;
import org.vexor.masque.proxy.limit.ProxyLimits;
import org.vexor.masque.proxy.policy.Rule;
import org.vexor.masque.proxy.resolve.Resolution;
import org.vexor.masque.proxy.tunnel.TunnelKind;
import org.vexor.masque.uri.UdpTarget;

/// Tests UDP and TCP tunnels through the proxy, over each HTTP version.
@EnabledOnOs(OS.LINUX)
final class ProxyTunnelTest {
  private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

  private final ProxyLab lab = new ProxyLab();
  private final MasqueProxy proxy =
      lab.start(
          ProxyLab.settings(
              AccessList.allowAll(), ProxyLimits.DEFAULT, ProxyLab.LOOPBACK, Rule.parse("::1")),
          host ->
              CompletableFuture.completedFuture(
                  host.equals("target.test")
                      ? new Resolution.Addresses(List.of(LOOPBACK))
                      : new Resolution.NotFound("NXDOMAIN")));

  @AfterEach
  void closeLab() {
    lab.close();
  }

  @ParameterizedTest
  @EnumSource
  void carriesDatagramsOfEveryLength(HttpVersion version) throws Exception {
    RecordedTunnel tunnel = lab.client(version, proxy).connectUdp(lab.startEcho());
    tunnel.assertEchoes(0, 1, 64, 1_200);
    if (version != HttpVersion.HTTP_3) {
      tunnel.assertEchoes(9_000, 65_507);
    } else {
      tunnel.assertEchoes(tunnel.maxPayloadBytes());
    }
    ResponseHead head = tunnel.head.join();
    assertEquals("?1", head.fields().single("capsule-protocol").orElseThrow());
    assertEquals("127.0.0.1", head.proxyStatus().getFirst().nextHop().orElseThrow());
  }

  /// The burst of 400 datagrams simulates the shreds (block fragments) of one Solana slot.
  @ParameterizedTest
  @EnumSource
  void queuesABurstOfOneSlotsShreds(HttpVersion version) throws Exception {
    RecordedTunnel tunnel = lab.client(version, proxy).connectUdp(lab.startEcho());
    UdpFlow flow = MasqueLab.await(tunnel.flow);
    var queuedCount =
        CompletableFuture.supplyAsync(
            () ->
                IntStream.range(0, 400)
                    .mapToObj(_ -> flow.send(Unpooled.wrappedBuffer(new byte[1_200])))
                    .filter(UdpFlow.Sent.QUEUED::equals)
                    .count(),
            flow.stream().eventLoop());
    assertEquals(400, MasqueLab.await(queuedCount));
  }

  @Test
  void usesCapsulesOnHttp3WithoutDatagramSupport() throws Exception {
    RecordedTunnel tunnel =
        lab.connectHttp3(proxy, Http3Options.CLIENT.withDatagrams(false))
            .connectUdp(lab.startEcho());
    tunnel.assertEchoes(0, 1, 1_200, 9_000);
    assertFalse(tunnel.flow.join().usesDatagrams());
  }

  @Test
  void reachesIpv6TargetsAndHostNames() throws Exception {
    ProxyLab.ClientConnection client = lab.client(HttpVersion.HTTP_3, proxy);
    client.connectUdp(lab.startEcho(InetAddress.ofLiteral("::1"), 0)).assertEchoes(1, 1_200);
    UdpTarget targetByName = UdpTarget.of("target.test:" + lab.startEcho(LOOPBACK, 0).port());
    client.connectUdp(targetByName).assertEchoes(1, 1_200);
  }

  /// Before each echo, the target sends a 3,000-byte datagram, which does not fit in a QUIC packet.
  @Test
  void dropsAndCountsOversizedPayloads() throws Exception {
    RecordedTunnel tunnel =
        lab.client(HttpVersion.HTTP_3, proxy).connectUdp(lab.startEcho(LOOPBACK, 3_000));
    tunnel.assertEchoes(10, 20, 30);
    FlowCounters flows = proxy.sockets().flows().getFirst();
    assertEquals(3, flows.total(FlowDrop.SEND_TOO_LARGE));
    assertEquals(0, flows.capsulesSent());
  }

  @ParameterizedTest
  @EnumSource
  void portUnreachableClosesTheTunnel(HttpVersion version) throws Exception {
    UdpTarget closedPort;
    try (var socket = new DatagramSocket(0, LOOPBACK)) {
      closedPort = UdpTarget.of(LOOPBACK, socket.getLocalPort());
    }
    RecordedTunnel tunnel = lab.client(version, proxy).connectUdp(closedPort);
    var _ = tunnel.send(new byte[10]);
    FlowEnd end = MasqueLab.await(tunnel.end);
    assertTrue(end.kind() != FlowEnd.Kind.LOCAL, end.toString());
    MasqueLab.await("the tunnel to close", () -> proxy.counters().targetFailures() == 1);
    MasqueLab.await("the target socket to close", () -> proxy.sockets().openSockets() == 0);
  }

  @ParameterizedTest
  @EnumSource
  void freesSocketsAfterADisconnect(HttpVersion version) throws Exception {
    ProxyLab.ClientConnection client = lab.client(version, proxy);
    int tunnelCount = version == HttpVersion.HTTP_1_1 ? 1 : 50;
    for (int i = 0; i < tunnelCount; i++) {
      client.connectUdp(lab.startEcho()).assertEchoes(1);
    }
    assertEquals(tunnelCount, proxy.sockets().openSockets());

    client.close();
    MasqueLab.await("all target sockets to close", () -> proxy.sockets().openSockets() == 0);

    MasqueLab.await(
        "the tunnels' quota to be released", () -> proxy.admission().quotas().tunnels() == 0);
    MasqueLab.await("one access log record per tunnel", () -> lab.accessLog.size() == tunnelCount);
    assertTrue(lab.accessLog.peek().target().isEmpty(), "targets are not logged by default");
  }

  /// The client side of a TCP tunnel, which sends one line and records the reply.
  private static final class LineClient implements ResponseHandler, StreamListener {
    private final CompletableFuture<ResponseHead> head = new CompletableFuture<>();
    private final CompletableFuture<String> reply = new CompletableFuture<>();
    private final CompletableFuture<Boolean> finished = new CompletableFuture<>();
    private final StringBuilder text = new StringBuilder();

    @Override
    public StreamListener response(RequestStream stream, ResponseHead response) {
      head.complete(response);
      if (response.isSuccess()) {
        stream
            .eventLoop()
            .execute(
                () -> {
                  stream.write(Unpooled.copiedBuffer("hello\n", StandardCharsets.US_ASCII));
                  stream.flush();
                });
      }
      return this;
    }

    @Override
    public void failed(RequestFailure failure) {
      head.completeExceptionally(new IOException(failure.toString()));
    }

    @Override
    public void data(ByteBuf bytes) {
      text.append(bytes.toString(StandardCharsets.US_ASCII));
      if (text.toString().endsWith("\n")) {
        reply.complete(text.toString());
      }
    }

    @Override
    public void finished() {
      finished.complete(true);
    }

    @Override
    public void aborted(long code) {
      finished.complete(false);
    }

    @Override
    public void closed() {
      finished.complete(false);
    }
  }

  @ParameterizedTest
  @EnumSource
  void carriesTcp(HttpVersion version) throws Exception {
    try (var server = new ServerSocket(0, 5, LOOPBACK)) {
      Thread _ =
          Thread.ofVirtual()
              .start(
                  () -> {
                    try (Socket socket = server.accept()) {
                      byte[] line = socket.getInputStream().readNBytes(6);
                      socket.getOutputStream().write(line);
                    } catch (IOException e) {
                      throw new AssertionError(e);
                    }
                  });
      var lineClient = new LineClient();
      lab.client(version, proxy)
          .send(
              RequestHead.connectTcp("127.0.0.1:" + server.getLocalPort(), FieldLines.EMPTY),
              lineClient);
      assertEquals(200, MasqueLab.await(lineClient.head).status());
      assertFalse(lineClient.head.join().fields().contains("capsule-protocol"));
      assertEquals("hello\n", MasqueLab.await(lineClient.reply));
      assertTrue(MasqueLab.await(lineClient.finished), "the target's EOF must reach the client");
      assertEquals(1, proxy.counters().granted(TunnelKind.TCP));
    }
  }

  @Test
  void reportsConnectionRefused() throws Exception {
    try (var notListening = new Socket()) {
      notListening.bind(MasqueLab.anyPort());
      int port = notListening.getLocalPort();
      var lineClient = new LineClient();
      lab.client(HttpVersion.HTTP_3, proxy)
          .send(RequestHead.connectTcp("127.0.0.1:" + port, FieldLines.EMPTY), lineClient);
      ResponseHead head = MasqueLab.await(lineClient.head);
      assertEquals(502, head.status());
      assertEquals("connection_refused", head.proxyStatus().getFirst().error().orElseThrow());
    }
  }
}
