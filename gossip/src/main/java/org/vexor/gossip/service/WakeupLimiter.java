package org.vexor.gossip.service;

import java.util.concurrent.TimeUnit;

/// Limits the rate at which the verifier thread is woken, so that it verifies in batches. A wake-up
/// per packet costs two context switches. Not thread-safe.
final class WakeupLimiter {
  /// The minimum interval between wake-ups for less than a batch. It is short compared with the 100
  /// ms that a value may wait at each hop for the next push round.
  static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(40);

  /// The number of queued messages that wakes the verifier at once.
  static final int BATCH_SIZE = 16;

  private long lastWakeupNs;

  WakeupLimiter(long nowNs) {
    lastWakeupNs = nowNs - INTERVAL_NS;
  }

  /// Returns whether to wake the verifier now, and restarts the interval if so.
  boolean tryAcquire(int queuedMessages, long nowNs) {
    boolean isDue =
        queuedMessages >= BATCH_SIZE || (queuedMessages > 0 && nowNs - lastWakeupNs >= INTERVAL_NS);
    if (isDue) {
      lastWakeupNs = nowNs;
    }
    return isDue;
  }
}
