package org.vexor.runtime.route;

import java.util.Optional;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.quic.QuicClient;
import org.vexor.quic.path.Route;
import org.vexor.quic.path.RoutePolicy;

/// The node's proxy, as used by the components that send through it. Thread-safe.
public interface ProxyPath {
  /// The name in logs, such as `tunnel by proxy.example:4443`.
  String name();

  /// Whether the proxy currently forwards datagrams.
  boolean isUsable();

  /// When to use the proxy. With [RoutePolicy#TUNNEL_ONLY], nothing may bypass it.
  RoutePolicy policy();

  /// Creates an engine whose ports send through the proxy, with one tunnel per destination. It
  /// drops datagrams while the proxy is unavailable.
  ///
  /// @return an engine that the caller drives, and must close before the proxy
  PacketEngine engine(EngineOptions options);

  /// Creates an engine whose ports are bound on the proxy, so that any peer can reach the node
  /// there. Empty if that is not configured.
  ///
  /// @param role the use of the ports, such as `tvu`
  /// @return an engine that the caller drives, and must close before the proxy
  default Optional<PacketEngine> publicPorts(String role, EngineOptions options) {
    return Optional.empty();
  }

  /// The route for a [org.vexor.quic.path.PathSelector] over a client that is bound on [#engine];
  /// empty while the proxy is unavailable.
  default Optional<Route> route(QuicClient bound) {
    return isUsable() ? Optional.of(Route.over(name(), bound)) : Optional.empty();
  }
}
