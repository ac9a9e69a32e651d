package org.vexor.masque.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.masque.http.HttpVersion.HTTP_2;
import static org.vexor.masque.http.HttpVersion.HTTP_3;

import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.TcpRelay;
import org.vexor.masque.UdpRelay;
import org.vexor.masque.client.ClientStatus.Phase;
import org.vexor.masque.http.EchoProxy;
import org.vexor.masque.http.FlowCounters;
import org.vexor.masque.http.FlowDrop;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.RequestStream;
import org.vexor.masque.http.UdpFlow;
import org.vexor.masque.link.PathMtu;
import org.vexor.masque.link.ProxyResolver;
import org.vexor.masque.link.TcpTransport;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.testkit.net.FreePorts;

/// Tests the client on long, lossy, narrow and half-broken paths.
final class WidePathTest extends ClientLab {
  private static final int PAYLOAD_BYTES = 1_000;

  private final TunnelRecorder recorder = new TunnelRecorder();
  private final UdpRelay udp;
  private final TcpRelay tcp;

  WidePathTest() throws IOException {
    EchoProxy proxy = proxy(echo, 0);
    listen(proxy, HTTP_2);
    listen(proxy, HTTP_3);
    tcp =
        lab.register(
            TcpRelay.start(lab.loops(), FreePorts.reserve(), proxy.port(), Duration.ZERO),
            TcpRelay::close);
    udp = lab.register(UdpRelay.start(tcp.port(), proxy.port()), UdpRelay::close);
  }

  private MasqueClient client(int minPayloadBytes, HttpVersion... versions) {
    var template = UriTemplate.ofProxy("https://127.0.0.1:" + tcp.port());
    return lab.register(
        MasqueClient.start(
            ClientOptions.of(template, MasqueLab.clientTls()).withVersions(versions),
            Optional.of(lab.transport),
            Optional.of(TcpTransport.nio(lab.loops())),
            ProxyResolver.SYSTEM,
            minPayloadBytes),
        MasqueClient::close);
  }

  private UdpFlow proxyFlow() {
    return echo.flows.iterator().next();
  }

  private UdpTunnel open(MasqueClient client) {
    UdpTunnel tunnel = client.open(TARGET, recorder);
    awaitOpen(tunnel);
    return tunnel;
  }

  /// Sends 500 payloads a second, and returns the share that the client has dropped.
  private static double sendFeed(MasqueClient client, UdpTunnel tunnel, int seconds)
      throws InterruptedException {
    FlowCounters totals = client.flowCounters();
    long sentBefore = totals.sent();
    long droppedBefore = totals.total(FlowDrop.SEND_QUEUE_FULL);
    int count = 500 * seconds;
    for (int i = 0; i < count; i++) {
      boolean _ = tunnel.send(Unpooled.wrappedBuffer(new byte[PAYLOAD_BYTES]));
      if (i % 10 == 0) {
        Thread.sleep(20);
      }
    }
    MasqueLab.await(
        "every payload to be sent or dropped",
        () ->
            totals.sent() + totals.total(FlowDrop.SEND_QUEUE_FULL)
                == sentBefore + droppedBefore + count);
    return (totals.total(FlowDrop.SEND_QUEUE_FULL) - droppedBefore) / (double) count;
  }

  @Test
  void randomLossDoesNotThrottleAFeed() throws Exception {
    udp.impair(Duration.ofMillis(75), 0.01);
    MasqueClient client = client(0, HTTP_3);
    double dropped = sendFeed(client, open(client), 4);
    assertTrue(dropped < 0.35, "dropped " + dropped);
  }

  @Test
  void aFeedIsThrottledOnlyWhileThereIsABottleneck() throws Exception {
    udp.impair(Duration.ofMillis(20), 0).limitBandwidth(500_000);
    MasqueClient client = client(0, HTTP_3);
    UdpTunnel tunnel = open(client);
    double dropped = sendFeed(client, tunnel, 4);
    assertTrue(dropped > 0.5, "dropped " + dropped);
    udp.limitBandwidth(0);
    for (int second = 0; sendFeed(client, tunnel, 1) > 0; second++) {
      assertTrue(second < 20, "the feed has not recovered");
    }
  }

  @Test
  void anHttp2TunnelAcceptsMainnetsFeedOf300MsWithoutAWindowUpdate() throws Exception {
    UdpTunnel tunnel = open(client(0, HTTP_2));
    assertEcho(tunnel, recorder, 1);
    RequestStream own = ((ManagedTunnel) tunnel).activeFlow().orElseThrow().stream();
    own.eventLoop().submit(() -> own.setReading(false)).sync();
    RequestStream stream = proxyFlow().stream();
    stream
        .eventLoop()
        .submit(
            () -> {
              stream.write(Unpooled.wrappedBuffer(new byte[4 << 20]));
              stream.flush();
            })
        .sync();
    MasqueLab.await("the data to be sent", stream::isWritable);
  }

  @ParameterizedTest
  @EnumSource(names = {"HTTP_3", "HTTP_2"})
  void dataFromAProxyThatHearsNothingIsNoSignOfLife(HttpVersion version) throws Exception {
    MasqueClient client = client(0, version);
    assertEcho(open(client), recorder, 1);
    udp.dropToServer();
    tcp.pauseToServer();
    awaitPhase(client, Phase.UNREACHABLE);
    Queue<Phase> phases = new ConcurrentLinkedQueue<>();
    client.onStatus(status -> phases.add(status.phase()));

    UdpFlow flow = proxyFlow();
    flow.stream()
        .eventLoop()
        .execute(
            () -> {
              var _ = flow.send(Unpooled.wrappedBuffer(new byte[1]));
              flow.flush();
            });
    MasqueLab.await("the payload", () -> !recorder.received.isEmpty());
    Thread.sleep(ClientTimeouts.DEFAULT.probeInterval().multipliedBy(3));
    assertFalse(phases.contains(Phase.READY), phases::toString);
  }

  @Test
  void anHttp2TunnelThatOpensWithAFullQueueKeepsSending() {
    tcp.setPaused(true);
    MasqueClient client = client(0, HTTP_2);
    UdpTunnel tunnel = client.open(TARGET, recorder);
    int count = client.options().initialQueue();
    for (int i = 0; i < count; i++) {
      assertTrue(tunnel.send(Unpooled.wrappedBuffer(new byte[1_200])));
    }
    tcp.setPaused(false);
    MasqueLab.await(
        () -> tunnel.counters().toString(),
        () -> {
          boolean _ = tunnel.send(Unpooled.wrappedBuffer(new byte[1]));
          return tunnel.counters().sent() > count;
        });
  }

  @Test
  void aSendQueueThatOnlyGrowsIsNoSignOfLife() throws Exception {
    MasqueClient client = client(0, HTTP_2);
    UdpTunnel tunnel = open(client);
    tcp.setPaused(true);
    for (int i = 0; i < 200; i++) {
      boolean _ = tunnel.send(Unpooled.wrappedBuffer(new byte[60_000]));
      Thread.sleep(2);
    }
    awaitPhase(client, Phase.UNREACHABLE);
    Queue<Phase> phases = new ConcurrentLinkedQueue<>();
    client.onStatus(status -> phases.add(status.phase()));
    Thread.sleep(ClientTimeouts.DEFAULT.probeInterval().multipliedBy(3));
    assertFalse(phases.contains(Phase.READY), phases::toString);
    tcp.setPaused(false);
    awaitPhase(client, Phase.READY);
  }

  @Test
  void aPathThatCannotCarryAShredIsAvoidedOrNamed() {
    udp.limitSize(1_280 - 28);
    MasqueClient flexible = client(PathMtu.BOUND_SOLANA_BYTES, HTTP_3, HTTP_2);
    MasqueClient onlyHttp3 = client(PathMtu.BOUND_SOLANA_BYTES, HTTP_3);
    assertEcho(open(flexible), recorder, PathMtu.BOUND_SOLANA_BYTES);
    for (MasqueClient client : List.of(flexible, onlyHttp3)) {
      MasqueLab.await(
          () -> client.status().toString(),
          () -> client.status().reason().contains("the path MTU allows"));
      assertEquals(Phase.DEGRADED, client.status().phase());
    }
    assertEquals(Optional.of(HTTP_2), flexible.status().version());
  }

  @Test
  void aPathThatCarriesAShredKeepsHttp3() {
    MasqueClient client = client(PathMtu.BOUND_SOLANA_BYTES, HTTP_3, HTTP_2);
    awaitPhase(client, Phase.READY);
    assertTrue(client.maxPayloadBytes() >= PathMtu.BOUND_SOLANA_BYTES);
  }
}
