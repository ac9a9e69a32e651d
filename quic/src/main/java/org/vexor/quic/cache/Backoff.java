package org.vexor.quic.cache;

import java.time.Duration;
import java.util.random.RandomGenerator;
import org.vexor.base.ExponentialBackoff;

/// Exponential backoff with jitter. The delay doubles with each failure up to a maximum, and is
/// then drawn from its upper half, so that clients that failed together do not retry together.
public final class Backoff {

  private final long firstNs;

  private final long maxNs;
  private final RandomGenerator random;

  /// @param first the maximum delay after one failure
  /// @param longest the maximum delay after any number of failures
  public Backoff(Duration first, Duration longest, RandomGenerator random) {
    this.firstNs = first.toNanos();
    this.maxNs = longest.toNanos();
    this.random = random;
  }

  /// Returns the delay after this many consecutive failures, at least one.
  public Duration pause(int failures) {
    long delayNs = ExponentialBackoff.delay(firstNs, maxNs, failures - 1);
    long halfNs = delayNs / 2;
    return Duration.ofNanos(halfNs + random.nextLong(delayNs - halfNs + 1));
  }
}
