package org.vexor.quic.cache;

import java.time.Duration;

/// The limits and timeouts of a [ConnectionCache].
///
/// @param capacity the maximum number of entries; above it, the least recently used entry is
///   evicted
/// @param connectTimeout the timeout of each connection attempt
/// @param unusedAfter how long an entry is kept without a lookup; checked once per keep-alive
///   interval
/// @param keepAliveInterval the interval between keep-alives; must be below the negotiated idle
///   timeout
/// @param firstPause the initial backoff before reconnecting, which doubles with each further
///   failure. Jitter shortens each delay by up to half
/// @param longestPause the maximum of that backoff; a [ReconnectPolicy] can require a longer delay
public record CacheOptions(
    int capacity,
    Duration connectTimeout,
    Duration unusedAfter,
    Duration keepAliveInterval,
    Duration firstPause,
    Duration longestPause) {
  /// The default options. The capacity is the same as in Agave's clients, and the keep-alive
  /// interval suits an idle timeout of 30 s.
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
          "the capacity, keep-alive interval and initial backoff must be positive, and the"
              + " initial backoff must not exceed the maximum");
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
