package org.vexor.gateway.tunnel;

import java.util.List;
import java.util.Optional;
import org.vexor.masque.ProxyClient;
import org.vexor.masque.local.ListenerCounters;
import org.vexor.masque.local.ListenerLimits;
import org.vexor.masque.local.SocksLogin;
import org.vexor.masque.local.SocksServer;
import org.vexor.packet.Endpoint;

/// A local SOCKS5 and HTTP proxy.
public final class SocksMode implements TunnelMode {
  private final SocksServer listener;

  /// @throws IllegalStateException if the address cannot be bound
  public SocksMode(
      ProxyClient proxy,
      TunnelEvents events,
      Endpoint listen,
      ListenerLimits limits,
      Optional<SocksLogin> login) {
    listener =
        new SocksServer(
            proxy.connectionLoops(),
            proxy.transport(),
            proxy.client(),
            listen.toSocketAddress(),
            limits,
            login,
            events);
    events.onListening(listener.address(), "to any target over SOCKS5");
  }

  @Override
  public List<ListenerCounters> counters() {
    return List.of(listener.counters());
  }

  @Override
  public void close() {
    listener.close();
  }
}
