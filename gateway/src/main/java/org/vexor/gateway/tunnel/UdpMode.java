package org.vexor.gateway.tunnel;

import java.util.ArrayList;
import java.util.List;
import org.vexor.gateway.masque.ProxyProbe;
import org.vexor.masque.ProxyClient;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.local.ListenerCounters;
import org.vexor.masque.local.ListenerLimits;
import org.vexor.masque.local.UdpForwarder;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.packet.Endpoint;

/// Forwards local UDP ports, each to one target behind the proxy.
public final class UdpMode implements TunnelMode {
  private final List<UdpForwarder> listeners = new ArrayList<>();
  private final List<UdpTarget> targets;

  /// A local address, and the target of its datagrams.
  public record Port(UdpTarget target, Endpoint listen) {}

  /// @throws IllegalStateException if a port cannot be bound
  public UdpMode(ProxyClient proxy, TunnelEvents events, List<Port> ports, ListenerLimits limits) {
    targets = ports.stream().map(Port::target).distinct().toList();
    events.requests().setFixedTargets(targets);
    try {
      for (Port port : ports) {
        UdpForwarder listener =
            UdpForwarder.start(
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
  public List<ListenerCounters> counters() {
    return listeners.stream().map(UdpForwarder::counters).toList();
  }

  @Override
  public void close() {
    listeners.forEach(UdpForwarder::close);
  }
}
