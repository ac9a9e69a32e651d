package org.vexor.quic.path;

/// Which routes a connection may take: the direct route to the peer, a tunnel through a proxy, or
/// both.
public enum RoutePolicy {
  DIRECT_ONLY,
  TUNNEL_ONLY,

  /// Tries the direct route first, and uses the tunnel if that fails. Goes straight to the tunnel
  /// if the direct route to the peer has failed recently, or if all direct traffic appears to be
  /// blocked.
  TUNNEL_IF_DIRECT_FAILS,

  /// Tries both routes concurrently, with a head start for the direct route, and uses the first
  /// that connects.
  RACE
}
