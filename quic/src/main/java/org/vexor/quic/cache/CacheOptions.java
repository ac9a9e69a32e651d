package org.vexor.quic.cache;

import java.time.Duration;

/// The limits and timeouts of a [ConnectionCache].
///
/// @param capacity the maximum number of entries; the least recently used is evicted
/// @param connectTimeout the timeout of each attempt
/// @param unusedAfter how long an entry is kept without a lookup
/// @param keepAliveInterval the interval of keep-alives; must be below the negotiated idle timeout
/// @param firstPause the backoff after the first failure
/// @param longestPause the maximum backoff
public record CacheOptions(
    int capacity,
    Duration connectTimeout,
    Duration unusedAfter,
    Duration keepAliveInterval,
    Duration firstPause,
    Duration longestPause) {
  /// 1,024 entries, as in Agave's clients, with intervals for an idle timeout of 30 s.
  public static final CacheOptions DEFAULT =
      new CacheOptions(
          1_024,
          Duration.ofSeconds(5),
          Duration.ofMinutes(2),
          Duration.ofSeconds(5),
          Duration.ofMillis(100),
          Duration.ofSeconds(10));

  public CacheOptions {
    if (capacity < 1
        || keepAliveInterval.isNegative()
        || keepAliveInterval.isZero()
        || firstPause.isNegative()
        || firstPause.isZero()
        || longestPause.compareTo(firstPause) < 0) {
      throw new IllegalArgumentException(
          "capacity and timeouts must be positive, and the initial backoff must not"
              + " exceed the maximum");
    }
  }

  public CacheOptions withCapacity(int entries) {
    return new CacheOptions(
        entries, connectTimeout, unusedAfter, keepAliveInterval, firstPause, longestPause);
  }

  public CacheOptions withKeepAliveInterval(Duration interval) {
    return new CacheOptions(
        capacity, connectTimeout, unusedAfter, interval, firstPause, longestPause);
  }
}
