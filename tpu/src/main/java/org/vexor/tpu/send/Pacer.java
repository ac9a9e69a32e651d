package org.vexor.tpu.send;

import java.util.concurrent.TimeUnit;
import org.vexor.base.TokenBucket;

/// Spreads a connection's congestion window over its round-trip time (RFC 9002 §7.7). Without
/// pacing, the QUIC library (quiche) would send the whole window at once, which overflows the queue
/// of a slow link. Confined to the connection's event loop.
final class Pacer {
  /// The pacing rate in congestion windows per round trip, the value that RFC 9002 suggests and the
  /// quinn library uses. It exceeds one so that variations of the round-trip time do not leave the
  /// window unused.
  private static final double WINDOWS_PER_RTT = 1.25;

  /// The minimum burst size: ten 1,200-byte packets.
  private static final int MIN_BURST_BYTES = 12_000;

  /// A burst may hold the bytes that the pacing rate allows in this time, because timers cannot
  /// schedule shorter delays reliably.
  private static final double BURST_SECONDS = 0.002;

  private static final double NS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);

  private final TokenBucket byteBudget;
  private double bytesPerSecond;

  Pacer(long windowBytes, long rttNs, long nowNs) {
    bytesPerSecond = pacingRate(windowBytes, rttNs);
    byteBudget = new TokenBucket(bytesPerSecond, burstBytes(), nowNs);
  }

  /// Adapts the rate to the current congestion window and smoothed round-trip time.
  void update(long windowBytes, long rttNs) {
    bytesPerSecond = pacingRate(windowBytes, rttNs);
    byteBudget.setRate(bytesPerSecond, burstBytes());
  }

  private static double pacingRate(long windowBytes, long rttNs) {
    return WINDOWS_PER_RTT * windowBytes * NS_PER_SECOND / Math.max(1, rttNs);
  }

  private double burstBytes() {
    return Math.max(MIN_BURST_BYTES, bytesPerSecond * BURST_SECONDS);
  }

  /// Returns how long the next message must wait, or 0 if it may be sent now.
  long delayNs(long nowNs) {
    double deficitBytes = -byteBudget.available(nowNs);
    return deficitBytes <= 0 ? 0 : (long) Math.ceil(deficitBytes * NS_PER_SECOND / bytesPerSecond);
  }

  void onSent(int bytes, long nowNs) {
    byteBudget.take(bytes, nowNs);
  }
}
