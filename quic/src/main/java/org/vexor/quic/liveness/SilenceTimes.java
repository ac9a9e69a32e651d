package org.vexor.quic.liveness;

import java.time.Duration;

/// The intervals of dead peer detection, which sends probes to a peer that has been silent.
///
/// @param first the initial probe interval: how long a peer may be silent before it is probed. The
///   interval doubles after each answered probe, as long as the peer sends nothing else
/// @param longest the maximum probe interval. The interval also stops growing at half of `lost`
/// @param lost the peer timeout: a peer with an unanswered probe is considered dead once this much
///   time has passed since its last packet, and half as much since the probe
public record SilenceTimes(Duration first, Duration longest, Duration lost) {
  /// The default initial probe interval. It just exceeds the 500 ms keep-alive interval of Vexor's
  /// clients, so that they are not probed while they are alive.
  private static final Duration FIRST_INTERVAL = Duration.ofMillis(600);

  /// The default maximum probe interval, which is the shortest common NAT timeout.
  private static final Duration MAX_INTERVAL = Duration.ofSeconds(30);

  public SilenceTimes {
    if (first.isNegative() || first.isZero() || longest.compareTo(first) < 0) {
      throw new IllegalArgumentException(
          "invalid liveness probe intervals: initial " + first + ", maximum " + longest);
    }
    if (lost.compareTo(first) < 0) {
      throw new IllegalArgumentException(
          "the peer timeout " + lost + " must be at least the first probe interval " + first);
    }
  }

  /// Returns the default probe intervals with the peer timeout `lost`.
  public static SilenceTimes lostAfter(Duration lost) {
    return new SilenceTimes(FIRST_INTERVAL, MAX_INTERVAL, lost);
  }
}
