package org.vexor.masque.tunnel;

import java.time.Duration;

/// The limits of a [TunnelEngine] or [BoundEngine]. A [BoundEngine] uses only `arrivalBytes`.
///
/// @param tunnels the maximum number of tunnels over all ports; datagrams to further destinations
///   are dropped
/// @param idle how long an unused tunnel stays open; for comparison, a proxy should keep an idle
///   tunnel for at least two minutes (RFC 9298 §3.1)
/// @param arrivalBytes the capacity of the receive queue in bytes, a power of two
public record TunnelOptions(int tunnels, Duration idle, int arrivalBytes) {
  /// The defaults: 1,024 tunnels, an idle timeout of two minutes, and a receive queue for about
  /// 2,800 full-size packets.
  public static final TunnelOptions DEFAULT =
      new TunnelOptions(1_024, Duration.ofMinutes(2), 4 << 20);

  public TunnelOptions {
    if (tunnels < 1 || idle.isNegative() || idle.isZero()) {
      throw new IllegalArgumentException(
          "the tunnel limit (" + tunnels + ") and idle timeout (" + idle + ") must be positive");
    }
    if (Integer.bitCount(arrivalBytes) != 1) {
      throw new IllegalArgumentException(
          "arrivalBytes must be a power of two, got " + arrivalBytes);
    }
  }

  public TunnelOptions withTunnels(int maxTunnels) {
    return new TunnelOptions(maxTunnels, idle, arrivalBytes);
  }

  public TunnelOptions withIdle(Duration idleTimeout) {
    return new TunnelOptions(tunnels, idleTimeout, arrivalBytes);
  }
}
