package org.vexor.tpu.send;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// Rate-limits handshakes per destination. Leaders allow an IP address 8 per minute, refilled every
/// 7.5 s, and reject or ignore the excess (Agave's streamer/src/nonblocking/quic.rs). This uses
/// half of that rate, however often connections fail, which leaves some to other clients behind the
/// same address. Thread-safe.
final class HandshakeLimiter {
  /// Handshakes allowed without delay after an idle period.
  private static final int BURST = 4;

  private static final long INTERVAL_NS = Duration.ofSeconds(15).toNanos();

  /// At this number of destinations, those whose allowance is full again are removed.
  private static final int PRUNE_THRESHOLD = 4_096;

  /// When each destination's allowance will be full again.
  private final Map<InetSocketAddress, Long> reservedUntilNs = new HashMap<>();

  /// Reserves a handshake.
  ///
  /// @return how long to wait before starting it
  synchronized Duration reserve(InetSocketAddress destination, long nowNs) {
    if (reservedUntilNs.size() >= PRUNE_THRESHOLD) {
      reservedUntilNs.values().removeIf(until -> until - nowNs <= 0);
    }
    long known = reservedUntilNs.getOrDefault(destination, nowNs);
    long from = known - nowNs > 0 ? known : nowNs;
    reservedUntilNs.put(destination, from + INTERVAL_NS);
    return Duration.ofNanos(Math.max(0, from - nowNs - (BURST - 1) * INTERVAL_NS));
  }
}
