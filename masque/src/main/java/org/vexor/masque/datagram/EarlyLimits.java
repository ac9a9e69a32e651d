package org.vexor.masque.datagram;

import java.time.Duration;

/// Per-connection limits on datagrams that arrive before their request.
///
/// @param datagrams maximum number
/// @param bytes maximum total payload size
/// @param age how long one is buffered; about a round trip (RFC 9297 §2.1)
public record EarlyLimits(int datagrams, int bytes, Duration age) {
  /// A few dozen full packets, for the round-trip time of a poor path.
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
