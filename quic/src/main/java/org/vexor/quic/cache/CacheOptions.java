package org.vexor.quic.cache;

import java.time.Duration;

/// The limits and timeouts of a [ConnectionCache].
///
/// @param capacity the maximum number of entries; above it, the least recently used entry is
///   evicted
/// @param keepAliveInterval the interval between keep-alives; must be below the negotiated idle
///   timeout
public record CacheOptions(int capacity, Duration keepAliveInterval) {
  /// The default options. The capacity is the same as in Agave's clients, and the keep-alive
  /// interval is short, so that an outage is noticed soon.
  public static final CacheOptions DEFAULT = new CacheOptions(1_024, Duration.ofSeconds(1));

  public CacheOptions {
    if (capacity < 1 || !keepAliveInterval.isPositive()) {
      throw new IllegalArgumentException("the capacity and keep-alive interval must be positive");
    }
  }
}
