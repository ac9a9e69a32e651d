package org.vexor.masque.tunnel;

import java.time.Duration;

/// The limits of a [TunnelEngine].
///
/// @param tunnels the maximum number of tunnels over all ports; datagrams to further destinations
///   are dropped
/// @param idle how long an unused tunnel stays open; for comparison, a proxy should keep an idle
///   tunnel for at least two minutes (RFC 9298 §3.1)
public record TunnelOptions(int tunnels, Duration idle) {
  /// The defaults: 1,024 tunnels and an idle timeout of two minutes.
  public static final TunnelOptions DEFAULT = new TunnelOptions(1_024, Duration.ofMinutes(2));

  public TunnelOptions {
    if (tunnels < 1 || idle.isNegative() || idle.isZero()) {
      throw new IllegalArgumentException(
          "the tunnel limit (" + tunnels + ") and idle timeout (" + idle + ") must be positive");
    }
  }
}
