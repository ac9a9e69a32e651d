package org.vexor.gateway.tunnel;

import java.util.List;
import java.util.Optional;
import org.vexor.masque.ProxyClient;
import org.vexor.masque.front.FrontCounters;
import org.vexor.masque.front.FrontLimits;
import org.vexor.masque.front.SocksFront;
import org.vexor.masque.front.SocksLogin;
import org.vexor.packet.Endpoint;

/// A local SOCKS5 and HTTP proxy.
public final class SocksMode implements TunnelMode {
  private final SocksFront listener;

  /// @throws IllegalStateException if the address cannot be bound
  public SocksMode(
      ProxyClient proxy,
      TunnelEvents events,
      Endpoint listen,
      FrontLimits limits,
      Optional<SocksLogin> login) {
    listener =
        SocksFront.start(
            proxy.tcpLoops(),
            proxy.transport(),
            proxy.client(),
            listen.toSocketAddress(),
            limits,
            login,
            events);
    events.onListening(listener.address(), "to any target over SOCKS5");
  }

  @Override
  public List<FrontCounters> counters() {
    return List.of(listener.counters());
  }

  @Override
  public void close() {
    listener.close();
  }
}
