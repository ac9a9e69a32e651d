package org.vexor.masque.datagram;

import java.time.Duration;
import org.apiguardian.api.API;

/// Per-connection limits on buffering HTTP Datagrams that arrive before their request.
///
/// @param datagrams the maximum number of buffered datagrams
/// @param bytes the maximum total payload size of the buffered datagrams
/// @param age the maximum time for which a datagram is buffered; it should be about one round-trip
///   time (RFC 9297 §2.1)
@API(status = API.Status.STABLE)
public record EarlyLimits(int datagrams, int bytes, Duration age) {
  /// Buffers up to 64 full-size packets for 500 ms, which is the round-trip time of a slow path.
  public static final EarlyLimits DEFAULT = new EarlyLimits(64, 64 * 1_500, Duration.ofMillis(500));

  /// Buffers nothing.
  public static final EarlyLimits NONE = new EarlyLimits(0, 0, Duration.ZERO);

  public EarlyLimits {
    if (datagrams < 0 || bytes < 0 || age.isNegative()) {
      throw new IllegalArgumentException(
          "early datagram limits must not be negative: "
              + datagrams
              + " datagrams, "
              + bytes
              + " bytes, "
              + age);
    }
  }
}
