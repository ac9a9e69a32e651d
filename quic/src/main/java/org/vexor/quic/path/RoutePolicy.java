package org.vexor.quic.path;

/// Which routes a connection may take.
public enum RoutePolicy {
  DIRECT_ONLY,
  TUNNEL_ONLY,

  /// Direct first; the tunnel if that fails or has failed recently.
  TUNNEL_IF_DIRECT_FAILS,

  /// Both, with a head start for the direct route; the first to connect wins.
  RACE
}
