package org.vexor.masque.client;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.UdpRelay;
import org.vexor.masque.client.ClientStatus.Phase;
import org.vexor.masque.http.EchoProxy;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.FlowDrop;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RequestHandler;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.ServerStream;
import org.vexor.masque.http.StreamListener;
import org.vexor.masque.http2.Http2Options;
import org.vexor.masque.http3.Http3Options;
import org.vexor.masque.uri.UriTemplate;

/// Tests [MasqueClient] against an in-process proxy that echoes payloads.
final class MasqueClientTest extends ClientLab {
  @ParameterizedTest
  @EnumSource
  void carriesPayloadsOverEachVersion(HttpVersion version) {
    EchoProxy proxy =
        proxy(echo, 0)
            .tcp(Http2Options.SERVER, HttpVersion.HTTP_2, HttpVersion.HTTP_1_1)
            .http3(Http3Options.SERVER, 100);
    MasqueClient client = client(proxy, options -> options.withVersions(version));
    var recorder = new TunnelRecorder();
    UdpTunnel tunnel = client.open(TARGET, recorder);
    assertEcho(tunnel, recorder, 1_000);
    for (int length : new int[] {0, 1, 64, 1_100}) {
      assertEcho(tunnel, recorder, length);
    }
    var open = assertInstanceOf(TunnelState.Open.class, tunnel.state());
    assertEquals(version, open.version());
    assertEquals(version == HttpVersion.HTTP_3, open.datagrams());
    assertEquals(Phase.READY, client.status().phase());
    assertEquals("/.well-known/masque/udp/192.0.2.1/53/", echo.requestHeads.getFirst().path());
    TunnelCounters counters = tunnel.counters();
    assertEquals(5, counters.offered());
    assertEquals(5, counters.sent());
    assertEquals(5, counters.received());
    assertEquals(0, counters.dropped());
  }

  @Test
  void isDegradedWhileCapsulesGetNoResponse() {
    var recorder = new TunnelRecorder();
    EchoProxy proxy =
        proxy(new DiscardingHandler(), 0).http3(Http3Options.SERVER.withDatagrams(false), 100);
    MasqueClient client = client(proxy, options -> options);
    UdpTunnel tunnel = client.open(TARGET, recorder);
    awaitOpen(tunnel);
    for (int i = 0; i < 3; i++) {
      assertTrue(tunnel.send(Unpooled.wrappedBuffer(new byte[10])));
    }
    awaitPhase(client, Phase.DEGRADED);
    assertTrue(client.status().toString().contains("capsules get no response"));
    assertEquals(3, tunnel.counters().capsulesSent());
    tunnel.close();
    awaitPhase(client, Phase.READY);
  }

  /// Accepts every tunnel and discards its data.
  private static final class DiscardingHandler implements RequestHandler {
    @Override
    public StreamListener request(ServerStream stream, RequestHead head) {
      stream
          .eventLoop()
          .execute(() -> stream.respond(ResponseHead.tunnel(FieldLines.EMPTY), false));
      return new StreamListener() {
        @Override
        public void data(ByteBuf bytes) {}

        @Override
        public void finished() {}

        @Override
        public void aborted(long code) {}

        @Override
        public void closed() {}
      };
    }
  }

  @Test
  void reportsTheMaximumPayloadAndCountsOversizeDrops() {
    EchoProxy proxy = proxy(echo, 0).http3(Http3Options.SERVER, 100);
    MasqueClient client = client(proxy, options -> options);
    var recorder = new TunnelRecorder();
    UdpTunnel tunnel = client.open(TARGET, recorder);
    // Wait for path MTU discovery to reach 1,452 bytes in both directions. QUIC takes 34 of them,
    // and the quarter stream ID and the context ID one each. The proxy's maximum datagram size
    // includes the context ID, so it is one byte larger than the maximum payload.
    MasqueLab.await("path MTU discovery", () -> tunnel.maxPayloadBytes() == 1_452 - 36);
    MasqueLab.await(
        "path MTU discovery at the proxy",
        () -> echo.flows.getFirst().stream().maxDatagramBytes() == 1_452 - 35);
    assertEcho(tunnel, recorder, 1_452 - 36);
    assertTrue(tunnel.send(Unpooled.wrappedBuffer(new byte[1_452 - 35])));
    MasqueLab.await(
        "the oversized payload to be dropped",
        () -> tunnel.counters().flow().containsKey(FlowDrop.SEND_TOO_LARGE));
    assertEquals(0, tunnel.counters().capsulesSent());
    assertEquals(0, echo.flows.getFirst().counters().total(FlowDrop.SEND_TOO_LARGE));
  }

  @Test
  void usesTcpUntilUdpIsAvailable() {
    EchoProxy proxy = proxy(echo, 0).tcp(Http2Options.SERVER, HttpVersion.HTTP_2);
    // The client must not wait for the HTTP/3 handshake to time out.
    MasqueClient client =
        client(
            proxy,
            options ->
                options.withTimeouts(
                    TIMEOUTS.withFallback(
                        Duration.ofMinutes(4),
                        TIMEOUTS.tcpFallbackDelay(),
                        TIMEOUTS.http3RetryInterval())));
    awaitPhase(client, Phase.DEGRADED);
    assertEquals(Optional.of(HttpVersion.HTTP_2), client.status().version());
    var recorder = new TunnelRecorder();
    UdpTunnel tunnel = client.open(TARGET, recorder);
    assertEcho(tunnel, recorder, 100);
    assertTrue(client.status().reason().startsWith("HTTP/3: "), client.status().reason());

    lab.register(new EchoProxy(lab, echo, proxy.port()), EchoProxy::close)
        .http3(Http3Options.SERVER, 100);
    awaitPhase(client, Phase.READY);
    awaitOpenOver(tunnel, HttpVersion.HTTP_3);
    assertEcho(tunnel, recorder, 200);
    MasqueLab.await("only one active connection to remain", () -> client.connectionCount() == 1);
    assertFalse(recorder.states.stream().anyMatch(TunnelState.Lost.class::isInstance));
  }

  @Test
  void failsOverToTcpDuringAUdpOutage() throws Exception {
    EchoProxy tcpProxy = proxy(echo, 0).tcp(Http2Options.SERVER, HttpVersion.HTTP_2);
    EchoProxy udpProxy = proxy(echo, 0).http3(Http3Options.SERVER, 100);
    UdpRelay relay =
        lab.register(UdpRelay.start(tcpProxy.port(), udpProxy.port()), UdpRelay::close);
    MasqueClient client = client(tcpProxy, options -> options);
    var recorder = new TunnelRecorder();
    UdpTunnel tunnel = client.open(TARGET, recorder);
    awaitOpenOver(tunnel, HttpVersion.HTTP_3);
    assertEcho(tunnel, recorder, 100);
    relay.outage(true);
    awaitOpenOver(tunnel, HttpVersion.HTTP_2);
    assertEcho(tunnel, recorder, 200);
    assertEquals(Phase.DEGRADED, client.status().phase());
    relay.outage(false);
    awaitOpenOver(tunnel, HttpVersion.HTTP_3);
    assertEcho(tunnel, recorder, 300);
    assertEquals(Phase.READY, client.status().phase());
  }

  @Test
  void fallsBackToHttp1IfHttp2LacksExtendedConnect() {
    EchoProxy proxy =
        proxy(echo, 0)
            .tcp(
                new Http2Options(
                    false,
                    Http2Options.SERVER.streams(),
                    Http2Options.SERVER.connectionWindowBytes()),
                HttpVersion.HTTP_2,
                HttpVersion.HTTP_1_1);
    MasqueClient client =
        client(proxy, options -> options.withVersions(HttpVersion.HTTP_2, HttpVersion.HTTP_1_1));
    var recorder = new TunnelRecorder();
    assertEcho(client.open(TARGET, recorder), recorder, 10);
    var secondRecorder = new TunnelRecorder();
    assertEcho(client.open(TARGET, secondRecorder), secondRecorder, 10);
    assertEquals(Optional.of(HttpVersion.HTTP_1_1), client.status().version());
    assertEquals(Phase.DEGRADED, client.status().phase());
  }

  @ParameterizedTest
  @EnumSource
  void reopensTunnelsAfterAProxyRestart(HttpVersion version) {
    EchoProxy proxy = proxy(echo, 0);
    listen(proxy, version);
    int port = proxy.port();
    MasqueClient client = client(proxy, options -> options.withVersions(version));
    var tunnels = new ArrayList<UdpTunnel>();
    var recorders = new ArrayList<TunnelRecorder>();
    for (int i = 0; i < 10; i++) {
      recorders.add(new TunnelRecorder());
      tunnels.add(client.open(TARGET, recorders.get(i)));
    }
    tunnels.forEach(MasqueClientTest::awaitOpen);
    proxy.close();
    MasqueLab.await(
        () -> "all tunnels to be lost",
        () -> tunnels.stream().noneMatch(each -> each.state() instanceof TunnelState.Open));
    listen(proxy(echo, port), version);

    tunnels.forEach(MasqueClientTest::awaitOpen);

    for (int i = 0; i < tunnels.size(); i++) {
      assertEcho(tunnels.get(i), recorders.get(i), 100 + i);
    }
    assertEquals(2, tunnels.getFirst().counters().opened());
    awaitPhase(client, Phase.READY);
  }

  @ParameterizedTest
  @EnumSource(names = {"HTTP_3", "HTTP_2"})
  void opensMoreConnectionsAtTheStreamLimit(HttpVersion version) {
    EchoProxy proxy =
        proxy(echo, 0)
            .tcp(Http2Options.SERVER.withStreams(2), HttpVersion.HTTP_2)
            .http3(Http3Options.SERVER, 2);
    MasqueClient client = client(proxy, options -> options.withVersions(version));
    var tunnels = new ArrayList<UdpTunnel>();
    for (int i = 0; i < 5; i++) {
      tunnels.add(client.open(TARGET, new TunnelRecorder()));
    }
    tunnels.forEach(MasqueClientTest::awaitOpen);
    assertEquals(3, client.connectionCount());
    assertEquals(5, client.tunnels().size());
    tunnels.forEach(UdpTunnel::close);
    assertEquals(List.of(), client.tunnels());
  }

  @Test
  void queuesPayloadsUntilOpenAndCountsOverflow() {
    EchoProxy proxy = proxy(echo, 0).http3(Http3Options.SERVER, 100);
    int port = proxy.port();
    proxy.close();
    MasqueClient client = client(proxy, options -> options.withQueues(16, 4));
    var recorder = new TunnelRecorder();
    UdpTunnel tunnel = client.open(TARGET, recorder);
    for (int i = 0; i < 6; i++) {
      assertEquals(i < 4, tunnel.send(Unpooled.wrappedBuffer(new byte[] {(byte) i})));
    }
    assertEquals(4, tunnel.counters().queued());
    assertEquals(2, tunnel.counters().notOpen());
    proxy(echo, port).http3(Http3Options.SERVER, 100);
    MasqueLab.await("the echoes of the queued payloads", () -> recorder.received.size() == 4);
    assertArrayEquals(new byte[] {0}, recorder.received.peek());
    tunnel.close();
    tunnel.close();
    assertInstanceOf(TunnelState.Closed.class, tunnel.state());
    assertFalse(tunnel.send(Unpooled.buffer()));
  }

  @Test
  void reopensATunnelClosedByTheProxy() {
    EchoProxy proxy = proxy(echo, 0).http3(Http3Options.SERVER, 100);
    MasqueClient client = client(proxy, options -> options);
    var recorder = new TunnelRecorder();
    UdpTunnel tunnel = client.open(TARGET, recorder);
    assertEcho(tunnel, recorder, 10);
    var flow = echo.flows.getFirst();
    flow.stream().eventLoop().execute(flow::close);
    MasqueLab.await("the tunnel to reopen", () -> tunnel.counters().opened() == 2);
    assertEcho(tunnel, recorder, 20);
    assertTrue(recorder.states.contains(new TunnelState.Lost("the proxy closed the tunnel")));
  }

  @Test
  void closingAClientEndsItsTunnelsAtTheProxy() {
    EchoProxy proxy = proxy(echo, 0).http3(Http3Options.SERVER, 100);
    MasqueClient client = client(proxy, options -> options);
    UdpTunnel tunnel = client.open(TARGET, new TunnelRecorder());
    awaitOpen(tunnel);
    client.close();
    assertInstanceOf(TunnelState.Closed.class, tunnel.state());
    assertEquals(Phase.CLOSED, client.status().phase());
    MasqueLab.await("the proxy's flow to end", () -> echo.flowEnds.size() == 1);
  }

  @Test
  void requiresATransportForTheEnabledVersions() {
    var options =
        ClientOptions.of(UriTemplate.ofProxy("https://localhost:1"), MasqueLab.clientTls())
            .withVersions(HttpVersion.HTTP_2);
    assertThrows(
        IllegalArgumentException.class,
        () -> MasqueClient.start(options, Optional.of(lab.transport), Optional.empty()));
  }

  @Test
  void sendsTheQueuedPayloadsAfterAnOversizedOneAlthoughTheListenerThrows() {
    EchoProxy proxy = proxy(echo, 0);
    listen(proxy, HttpVersion.HTTP_2);
    MasqueClient client = client(proxy, options -> options.withVersions(HttpVersion.HTTP_2));
    UdpTunnel tunnel =
        client.open(
            TARGET,
            new TunnelListener() {
              @Override
              public void payload(UdpTunnel tunnel, ByteBuf payload) {}

              @Override
              public void tooLarge(UdpTunnel tunnel, int bytes, int largestBytes) {
                throw new IllegalStateException("thrown by the test");
              }
            });
    assertTrue(tunnel.send(Unpooled.wrappedBuffer(new byte[70_000])));
    assertTrue(tunnel.send(Unpooled.wrappedBuffer(new byte[10])));
    MasqueLab.await("the echo", () -> tunnel.counters().received() == 1);
    assertTrue(tunnel.counters().flow().containsKey(FlowDrop.SEND_TOO_LARGE));
  }

  @Test
  void aTunnelIsClosedBeforeItsListenerIsNotified() {
    EchoProxy proxy = proxy(echo, 0);
    listen(proxy, HttpVersion.HTTP_2);
    MasqueClient client = client(proxy, options -> options.withVersions(HttpVersion.HTTP_2));
    var closeEvents = new AtomicInteger();
    UdpTunnel opened =
        client.open(
            TARGET,
            new TunnelListener() {
              @Override
              public void payload(UdpTunnel tunnel, ByteBuf payload) {}

              @Override
              public void state(UdpTunnel tunnel, TunnelState state) {
                if (state instanceof TunnelState.Closed && closeEvents.incrementAndGet() == 1) {
                  tunnel.close();
                }
              }
            });
    awaitOpen(opened);
    opened.close();
    assertEquals(1, closeEvents.get());
    assertEquals(new TunnelState.Closed(), opened.state());
  }

  @Test
  void closesAlthoughListenersThrow() {
    EchoProxy proxy = proxy(echo, 0);
    listen(proxy, HttpVersion.HTTP_2);
    MasqueClient client = client(proxy, options -> options.withVersions(HttpVersion.HTTP_2));
    client.onStatus(
        _ -> {
          throw new IllegalStateException("thrown by the test");
        });
    awaitOpen(
        client.open(
            TARGET,
            new TunnelListener() {
              @Override
              public void payload(UdpTunnel tunnel, ByteBuf payload) {}

              @Override
              public void state(UdpTunnel tunnel, TunnelState state) {
                throw new IllegalStateException("thrown by the test");
              }
            }));
    client.close();
    awaitPhase(client, Phase.CLOSED);
  }
}
