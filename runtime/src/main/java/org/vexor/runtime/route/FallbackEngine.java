package org.vexor.runtime.route;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.vexor.packet.BackendReport;
import org.vexor.packet.DatagramHandler;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortException;
import org.vexor.packet.PortOptions;
import org.vexor.packet.TrafficCounters;
import org.vexor.quic.path.RoutePolicy;

/// An engine for one port that sends directly, and falls back to the proxy's tunnel while the
/// direct path gets no responses. It receives on both paths.
///
/// For roles whose peers respond, such as gossip. Only peers that the node has sent to can reach it
/// through the tunnel (RFC 9298 §3).
final class FallbackEngine implements PacketEngine {
  /// Limits the wait in the direct engine, which tunnel traffic does not wake.
  private static final long TUNNEL_POLL_NS = TimeUnit.MILLISECONDS.toNanos(2);

  private static final long TUNNEL_FRAME_TAG = 1L << 62;

  private final String role;
  private final PacketEngine direct;
  private final PacketEngine tunnel;
  private final ProxyPath proxy;
  private final EngineOptions options;
  private final RouteListener listener;
  private final LongSupplier clockNs;
  private final TunnelFallback fallback;
  private final TrafficCounters counters = new TrafficCounters();
  private Optional<FallbackPort> port = Optional.empty();
  private volatile boolean usesTunnel;

  /// @param direct closed with this engine
  FallbackEngine(
      String role,
      PacketEngine direct,
      ProxyPath proxy,
      EngineOptions options,
      RouteListener listener,
      LongSupplier clockNs) {
    this.role = role;
    this.direct = direct;
    this.proxy = proxy;
    this.options = options;
    this.listener = listener;
    this.clockNs = clockNs;
    boolean tunnelOnly = proxy.policy() == RoutePolicy.TUNNEL_ONLY;
    fallback = new TunnelFallback(tunnelOnly);
    usesTunnel = tunnelOnly;
    tunnel = proxy.engine(options);
    listener.turned(
        role,
        tunnelOnly ? proxy.name() : "direct",
        tunnelOnly ? "required by the route policy" : "preferred");
  }

  @Override
  public PacketPort open(PortOptions portOptions, DatagramHandler handler) {
    if (port.isPresent()) {
      throw new PortException(
          "port " + portOptions.bind() + " not opened: this engine supports only one port");
    }
    var inbound = new Inbound(handler);
    PacketPort directPort = direct.open(portOptions, inbound.from(false));
    PacketPort tunnelPort =
        tunnel.open(
            PortOptions.bind(directPort.localEndpoint().anyLocal().withPort(0)),
            inbound.from(true));
    var opened =
        new FallbackPort(
            options,
            new FallbackPort.Paths(directPort, tunnelPort),
            fallback,
            clockNs,
            new TrafficCounters(counters));
    inbound.port = Optional.of(opened);
    port = Optional.of(opened);
    return opened;
  }

  /// Delivers datagrams from both paths as those of the one port.
  private final class Inbound {
    private final DatagramHandler handler;
    private Optional<FallbackPort> port = Optional.empty();

    private Inbound(DatagramHandler handler) {
      this.handler = handler;
    }

    private DatagramHandler from(boolean throughTunnel) {
      var view = new TaggedDatagram(throughTunnel ? TUNNEL_FRAME_TAG : 0);
      return (_, datagram) -> {
        FallbackPort to = port.orElseThrow();
        if (!throughTunnel) {
          fallback.received(datagram.sourceHigh(), datagram.sourceLow(), datagram.sourcePort());
        }
        to.counters().received(datagram.length());
        handler.onDatagram(to, view.of(datagram));
      };
    }
  }

  @Override
  public int doWork() {
    int work = direct.doWork() + tunnel.doWork();
    switch (fallback.evaluate(clockNs.getAsLong(), proxy.isUsable())) {
      case NONE -> {}
      case TO_TUNNEL -> switchRoute(proxy.name(), "because direct requests get no response");
      case TO_DIRECT -> switchRoute("direct", "because the direct path has recovered");
      case PROXY_LOST -> switchRoute("direct", "because the proxy is unavailable");
    }
    return work + (port.isPresent() ? port.get().flush() : 0);
  }

  private void switchRoute(String route, String reason) {
    usesTunnel = fallback.isTunnel();
    listener.turned(role, route, reason);
  }

  @Override
  public void await(long timeoutNs) {
    direct.await(usesTunnel ? Math.min(timeoutNs, TUNNEL_POLL_NS) : timeoutNs);
  }

  @Override
  public void wakeup() {
    direct.wakeup();
  }

  @Override
  public void release(long frame) {
    if ((frame & TUNNEL_FRAME_TAG) != 0) {
      tunnel.release(frame & ~TUNNEL_FRAME_TAG);
    } else {
      direct.release(frame);
    }
  }

  @Override
  public BackendReport report() {
    return (usesTunnel ? tunnel : direct).report();
  }

  @Override
  public List<PacketPort> ports() {
    return port.<List<PacketPort>>map(List::of).orElse(List.of());
  }

  @Override
  public TrafficCounters counters() {
    return counters;
  }

  @Override
  public void close() {
    port.ifPresent(FallbackPort::close);
    tunnel.close();
    direct.close();
  }
}
