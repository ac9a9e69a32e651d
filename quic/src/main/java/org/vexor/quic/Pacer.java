package org.vexor.quic;

import org.vexor.base.TokenBucket;

/// Spaces sends at a rate, which may be unlimited. Not thread-safe.
final class Pacer {
  static final double NO_LIMIT = Double.POSITIVE_INFINITY;

  /// The longest burst, which covers a late timer.
  private static final double BURST_NS = 4e6;

  private final TokenBucket budget;
  private double bytesPerNs;

  Pacer(double bytesPerNs, long nowNs) {
    budget = new TokenBucket(0, 0, nowNs);
    setBytesPerNs(bytesPerNs);
  }

  double bytesPerNs() {
    return bytesPerNs;
  }

  void setBytesPerNs(double rate) {
    bytesPerNs = rate;
    if (rate != NO_LIMIT) {
      budget.setRate(rate * 1e9, rate * BURST_NS);
    }
  }

  /// Returns how long the bytes must wait; if 0, they count as sent.
  long acquire(int bytes, long nowNs) {
    long waitNs = charge(0, nowNs);
    if (waitNs == 0) {
      long _ = charge(bytes, nowNs);
    }
    return waitNs;
  }

  /// Counts bytes, and returns how long it takes until the rate has allowed them.
  long charge(int bytes, long nowNs) {
    if (bytesPerNs == NO_LIMIT) {
      return 0;
    }
    budget.take(bytes, nowNs);
    return (long) Math.max(0, -budget.available(nowNs) / bytesPerNs);
  }
}
