package org.vexor.turbine.repair;

import java.util.concurrent.TimeUnit;

/// A token bucket, kept as the time up to which tokens have been spent. Not thread-safe.
final class Pacer {
  private final long intervalNs;
  private final long burstNs;
  private long spentNs;

  Pacer(int perSecond, int burst, long nowNs) {
    intervalNs = TimeUnit.SECONDS.toNanos(1) / perSecond;
    burstNs = burst * intervalNs;
    spentNs = nowNs - burstNs;
  }

  boolean hasToken(long nowNs) {
    return nowNs - spentNs >= intervalNs;
  }

  void take(long nowNs) {
    spentNs = nowNs - Math.min(nowNs - spentNs, burstNs) + intervalNs;
  }
}
