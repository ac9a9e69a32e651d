package org.vexor.quic.cache;

import java.time.Duration;
import java.util.random.RandomGenerator;
import org.vexor.base.ExponentialBackoff;

/// Exponential backoff with jitter. An upper bound doubles with each failure, up to a maximum. The
/// delay is chosen at random between half of that bound and the whole bound, so that clients that
/// failed together do not retry together.
public final class Backoff {

  private final long initialNs;

  private final long maxNs;
  private final RandomGenerator random;

  /// Creates a backoff.
  ///
  /// @param initialDelay the upper bound of the delay after the first failure
  /// @param maxDelay the upper bound of the delay after any number of failures
  public Backoff(Duration initialDelay, Duration maxDelay, RandomGenerator random) {
    this.initialNs = initialDelay.toNanos();
    this.maxNs = maxDelay.toNanos();
    this.random = random;
  }

  /// Returns the delay before the next attempt.
  ///
  /// @param failures the number of consecutive failures, which must be at least 1
  public Duration pause(int failures) {
    long delayNs = ExponentialBackoff.delay(initialNs, maxNs, failures - 1);
    long halfNs = delayNs / 2;
    return Duration.ofNanos(halfNs + random.nextLong(delayNs - halfNs + 1));
  }
}
