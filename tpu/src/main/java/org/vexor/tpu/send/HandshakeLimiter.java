package org.vexor.tpu.send;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// Rate-limits QUIC handshakes per destination. Leaders allow each IP address 8 handshakes per
/// minute (one every 7.5 s), and reject or ignore the excess (Agave's
/// streamer/src/nonblocking/quic.rs). This limiter allows half of that rate, even if connections
/// keep failing, to leave capacity for other clients behind the same address. Thread-safe.
///
/// Agave counts a handshake only when it completes. An unanswered one is therefore free, even if a
/// paused validator reads its Initial packet later: the client has abandoned it by then.
final class HandshakeLimiter {
  /// The number of handshakes allowed without delay after an idle period.
  private static final int BURST = 4;

  private static final long HANDSHAKE_INTERVAL_NS = Duration.ofSeconds(15).toNanos();

  /// When this many destinations are tracked, those that have regained their full burst are
  /// removed.
  private static final int PRUNE_THRESHOLD = 4_096;

  /// For each destination, the time at which it will have regained its full burst.
  private final Map<InetSocketAddress, Long> reservedUntilNs = new HashMap<>();

  /// Reserves a handshake with `destination`.
  ///
  /// @return how long the caller must wait before starting the handshake
  synchronized Duration reserve(InetSocketAddress destination, long nowNs) {
    if (reservedUntilNs.size() >= PRUNE_THRESHOLD) {
      reservedUntilNs.values().removeIf(untilNs -> untilNs - nowNs <= 0);
    }
    long previousUntilNs = reservedUntilNs.getOrDefault(destination, nowNs);
    long reservationStartNs = previousUntilNs - nowNs > 0 ? previousUntilNs : nowNs;
    reservedUntilNs.put(destination, reservationStartNs + HANDSHAKE_INTERVAL_NS);
    return Duration.ofNanos(
        Math.max(0, reservationStartNs - nowNs - (BURST - 1) * HANDSHAKE_INTERVAL_NS));
  }

  /// Returns the reservation of a handshake that `destination` did not answer.
  synchronized void release(InetSocketAddress destination) {
    reservedUntilNs.computeIfPresent(destination, (_, untilNs) -> untilNs - HANDSHAKE_INTERVAL_NS);
  }
}
