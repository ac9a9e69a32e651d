package org.vexor.quic.silence;

import java.time.Duration;

/// The intervals of dead peer detection.
///
/// @param first the silence before the first probe; it doubles with each answered probe while the
///   peer sends nothing else
/// @param longest the maximum probe interval
/// @param lost the silence after which the peer is considered dead
public record SilenceTimes(Duration first, Duration longest, Duration lost) {
  /// The first interval just exceeds the 500 ms keep-alive of Vexor's clients, so that live ones
  /// are never probed. The maximum is the shortest common NAT timeout.
  private static final Duration FIRST_INTERVAL = Duration.ofMillis(600);

  private static final Duration MAX_INTERVAL = Duration.ofSeconds(30);

  public SilenceTimes {
    if (first.isNegative() || first.isZero() || longest.compareTo(first) < 0) {
      throw new IllegalArgumentException(
          "invalid liveness probe intervals: initial " + first + ", maximum " + longest);
    }
    if (lost.compareTo(first) < 0) {
      throw new IllegalArgumentException(
          "the peer timeout " + lost + " must be longer than the first probe interval " + first);
    }
  }

  /// Returns the default probe intervals with this timeout.
  public static SilenceTimes lostAfter(Duration lost) {
    return new SilenceTimes(FIRST_INTERVAL, MAX_INTERVAL, lost);
  }
}
