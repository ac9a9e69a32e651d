package org.vexor.base;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// A monotonic clock in nanoseconds, for deprecated signatures that take only a wall clock. It
/// ignores backward steps of that clock, but counts forward steps as elapsed time. Not thread-safe.
public final class ForwardOnlyClock implements LongSupplier {
  private final LongSupplier unixMs;
  private long lastMs;
  private long elapsedMs;

  public ForwardOnlyClock(LongSupplier unixMs) {
    this.unixMs = unixMs;
    lastMs = unixMs.getAsLong();
  }

  @Override
  public long getAsLong() {
    long nowMs = unixMs.getAsLong();
    elapsedMs += Math.max(0, nowMs - lastMs);
    lastMs = nowMs;
    return TimeUnit.MILLISECONDS.toNanos(elapsedMs);
  }
}
