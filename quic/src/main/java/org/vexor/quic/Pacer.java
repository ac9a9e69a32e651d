package org.vexor.quic;

import java.util.concurrent.TimeUnit;

/// Spaces sends at a rate. Not thread-safe.
final class Pacer {
  static final double NO_LIMIT = Double.POSITIVE_INFINITY;

  /// The longest burst, which covers a late timer.
  private static final long BURST_NS = TimeUnit.MILLISECONDS.toNanos(4);

  private double bytesPerNs;
  private long nextSendNs;

  Pacer(double bytesPerNs, long nowNs) {
    this.bytesPerNs = bytesPerNs;
    nextSendNs = nowNs;
  }

  double bytesPerNs() {
    return bytesPerNs;
  }

  void setBytesPerNs(double rate) {
    bytesPerNs = rate;
  }

  /// Returns how long the bytes must wait; if 0, they count as sent.
  long acquire(int bytes, long nowNs) {
    if (nextSendNs - nowNs > 0) {
      return nextSendNs - nowNs;
    }
    long _ = charge(bytes, nowNs);
    return 0;
  }

  /// Counts bytes that were sent, and returns how long the next ones must wait.
  long charge(int bytes, long nowNs) {
    nextSendNs = nowNs - Math.min(nowNs - nextSendNs, BURST_NS) + (long) (bytes / bytesPerNs);
    return Math.max(0, nextSendNs - nowNs);
  }
}
