package org.vexor.runtime.route;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.channel.ChannelEngine;
import org.vexor.quic.path.RouteDecision;
import org.vexor.quic.path.RoutePolicy;
import org.vexor.testkit.Await;

/// The peer always responds through the tunnel, and directly only while `isDirectPathOpen`.
final class FallbackEngineTest {
  private static final EngineOptions SMALL = EngineOptions.DEFAULT.withFrames(64, 64);
  private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

  private final ChannelEngine peerEngine = new ChannelEngine(SMALL);
  private final List<String> routes = new ArrayList<>();
  private List<PacketEngine> tunnels = List.of();
  private long nowNs = 1;
  private boolean isDirectPathOpen = true;
  private boolean isProxyUsable = true;
  private RoutePolicy policy = RoutePolicy.TUNNEL_IF_DIRECT_FAILS;
  private int responses;
  private int directAtPeer;
  private int tunnelAtPeer;

  private final PacketPort peer =
      peerEngine.open(
          PortOptions.bind(Endpoint.loopback(0)),
          (own, datagram) -> {
            boolean fromTunnel =
                !tunnels.getFirst().ports().isEmpty()
                    && datagram.sourcePort()
                        == tunnels.getFirst().ports().getFirst().localEndpoint().port();
            directAtPeer += fromTunnel ? 0 : 1;
            tunnelAtPeer += fromTunnel ? 1 : 0;
            if (fromTunnel || isDirectPathOpen) {
              own.send(datagram.segment(), datagram.offset(), datagram.length(), datagram.source());
            }
          });

  private final class RouteRecorder implements RouteListener {
    @Override
    public void decided(RouteDecision decision) {
      throw new AssertionError(decision.toString());
    }

    @Override
    public void turned(String role, String route, String reason) {
      routes.add(route);
    }
  }

  private FallbackEngine engine() {
    var proxy = new FakeProxy(policy, () -> isProxyUsable);
    tunnels = proxy.engines();
    return new FallbackEngine(
        "test", new ChannelEngine(SMALL), proxy, SMALL, new RouteRecorder(), () -> nowNs);
  }

  private PacketPort port(FallbackEngine engine) {
    return engine.open(PortOptions.bind(Endpoint.loopback(0)), (_, _) -> responses++);
  }

  @AfterEach
  void closePeer() {
    peerEngine.close();
  }

  private void exchange(FallbackEngine engine, PacketPort port, int seconds) {
    var payload = MemorySegment.ofArray(new byte[100]);
    for (int i = 0; i < 10 * seconds; i++) {
      nowNs += SECOND_NS / 10;
      assertTrue(port.send(payload, 0, 100, peer.localEndpoint()));
      long direct = directAtPeer;
      long tunnel = tunnelAtPeer;
      Await.until(
          () ->
              engine.doWork() + peerEngine.doWork() == 0
                  && directAtPeer + tunnelAtPeer > direct + tunnel);
      int before = responses;
      int _ = engine.doWork();
      assertTrue(responses >= before);
    }
  }

  @Test
  void usesTheTunnelUntilTheDirectPathRecovers() {
    try (FallbackEngine engine = engine()) {
      PacketPort port = port(engine);
      exchange(engine, port, 5);
      assertEquals(List.of("direct"), routes);
      assertEquals(0, tunnelAtPeer);
      isDirectPathOpen = false;
      exchange(engine, port, 5);
      assertEquals(List.of("direct", "tunnel"), routes);
      assertTrue(tunnelAtPeer >= 10, () -> tunnelAtPeer + " through the tunnel");
      isDirectPathOpen = true;
      exchange(engine, port, 3);
      assertEquals(List.of("direct", "tunnel", "direct"), routes);
      assertEquals(0, port.queued());
    }
  }

  @Test
  void aFalseRecoveryDelaysTheNextReturn() {
    try (FallbackEngine engine = engine()) {
      PacketPort port = port(engine);
      for (int i = 0; i < 2; i++) {
        isDirectPathOpen = false;
        exchange(engine, port, 5);
        isDirectPathOpen = true;
        exchange(engine, port, 3);
      }
      assertEquals(List.of("direct", "tunnel", "direct", "tunnel"), routes);
      exchange(engine, port, 8);
      assertEquals(List.of("direct", "tunnel", "direct", "tunnel", "direct"), routes);
    }
  }

  @Test
  void staysDirectWhileTheProxyIsUnavailable() {
    isDirectPathOpen = false;
    isProxyUsable = false;
    try (FallbackEngine engine = engine()) {
      PacketPort port = port(engine);
      exchange(engine, port, 5);
      assertEquals(List.of("direct"), routes);
      isProxyUsable = true;
      exchange(engine, port, 1);
      isProxyUsable = false;
      exchange(engine, port, 1);
      assertEquals(List.of("direct", "tunnel", "direct"), routes);
    }
  }

  @Test
  void tunnelOnlyNeverSendsDirectly() {
    policy = RoutePolicy.TUNNEL_ONLY;
    try (FallbackEngine engine = engine()) {
      exchange(engine, port(engine), 8);
      assertEquals(List.of("tunnel"), routes);
      assertEquals(0, directAtPeer);
      assertEquals(80, engine.counters().sent());
    }
  }
}
