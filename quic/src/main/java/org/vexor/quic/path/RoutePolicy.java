package org.vexor.quic.path;

/// Which routes a connection may take: the direct route to the peer, a tunnel through a proxy, or
/// both.
public enum RoutePolicy {
  DIRECT_ONLY,
  TUNNEL_ONLY,

  /// Tries the direct route first, and uses the tunnel if the direct route fails or has failed
  /// recently.
  TUNNEL_IF_DIRECT_FAILS,

  /// Tries both routes concurrently, with a head start for the direct route, and uses the first
  /// that connects.
  RACE
}
