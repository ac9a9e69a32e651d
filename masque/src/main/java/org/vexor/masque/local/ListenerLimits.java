package org.vexor.masque.local;

import java.time.Duration;

/// The resource limits of a local listener.
///
/// @param tunnels the maximum number of UDP tunnels; for SOCKS, the limit applies to each UDP
///   association
/// @param connections the maximum number of TCP connections
/// @param idle the idle timeout of a UDP tunnel
public record ListenerLimits(int tunnels, int connections, Duration idle) {
  /// The defaults: enough tunnels for the active peers of a Solana gossip node, and an idle timeout
  /// equal to the minimum NAT mapping timeout of RFC 4787 §4.3.
  public static final ListenerLimits DEFAULT =
      new ListenerLimits(1_024, 1_024, Duration.ofMinutes(2));

  public ListenerLimits {
    if (tunnels < 1 || connections < 1 || idle.isNegative() || idle.isZero()) {
      throw new IllegalArgumentException(
          "listener limits must be positive: "
              + tunnels
              + " tunnels, "
              + connections
              + " connections, idle timeout "
              + idle);
    }
  }

  public ListenerLimits withTunnels(int maxTunnels) {
    return new ListenerLimits(maxTunnels, connections, idle);
  }
}
