package org.vexor.gateway.tunnel;

import java.util.ArrayList;
import java.util.List;
import org.vexor.gateway.masque.ProxyProbe;
import org.vexor.masque.ProxyClient;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.front.FrontCounters;
import org.vexor.masque.front.FrontLimits;
import org.vexor.masque.front.UdpFront;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.packet.Endpoint;

/// Forwards local UDP ports, each to one target behind the proxy.
public final class UdpMode implements TunnelMode {
  private final List<UdpFront> listeners = new ArrayList<>();
  private final List<UdpTarget> targets;

  /// A local address, and the target of its datagrams.
  public record Port(UdpTarget target, Endpoint listen) {}

  /// @throws IllegalStateException if a port cannot be bound
  public UdpMode(ProxyClient proxy, TunnelEvents events, List<Port> ports, FrontLimits limits) {
    targets = ports.stream().map(Port::target).distinct().toList();
    events.requests().setFixedTargets(targets);
    try {
      for (Port port : ports) {
        UdpFront listener =
            UdpFront.start(
                proxy.transport(),
                proxy.client(),
                port.target(),
                port.listen().toSocketAddress(),
                limits,
                events);
        listeners.add(listener);
        events.onListening(listener.address(), "to " + port.target());
      }
    } catch (IllegalStateException e) {
      close();
      throw e;
    }
  }

  @Override
  public ProxyProbe probe(MasqueClient client) {
    return ProxyProbe.ofTargets(client, targets);
  }

  @Override
  public boolean reportsDatagramSize() {
    return true;
  }

  @Override
  public List<FrontCounters> counters() {
    return listeners.stream().map(UdpFront::counters).toList();
  }

  @Override
  public void close() {
    listeners.forEach(UdpFront::close);
  }
}
