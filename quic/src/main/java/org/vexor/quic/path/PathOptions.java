package org.vexor.quic.path;

import java.time.Duration;

/// The timeouts for choosing between the direct route to a peer and a tunnel.
///
/// @param headStart how long the direct attempt runs alone before the tunnel is tried too, under
///   [RoutePolicy#RACE]
/// @param directTimeout the maximum duration of a direct attempt if a tunnel is available, under
///   [RoutePolicy#TUNNEL_IF_DIRECT_FAILS]
/// @param failureMemory how long new connections to a peer go straight to the tunnel after the
///   direct route failed, under [RoutePolicy#TUNNEL_IF_DIRECT_FAILS]
/// @param returnInterval the minimum interval between attempts to return to the direct route while
///   a tunnelled connection is open
/// @param rememberedPeers the maximum number of peers for which failures and retries are recorded
public record PathOptions(
    Duration headStart,
    Duration directTimeout,
    Duration failureMemory,
    Duration returnInterval,
    int rememberedPeers) {
  /// The default options. The head start is the connection attempt delay of Happy Eyeballs (RFC
  /// 8305 §5). The direct timeout allows for one lost packet.
  public static final PathOptions DEFAULT =
      new PathOptions(
          Duration.ofMillis(250),
          Duration.ofSeconds(2),
          Duration.ofMinutes(1),
          Duration.ofSeconds(5),
          10_000);
}
