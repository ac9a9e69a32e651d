package org.vexor.turbine.source;

import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLongArray;

/// A log-linear histogram of durations, with eight buckets per power of two. One thread writes; any
/// may read.
final class Leads {
  private static final int STEPS_BITS = 3;
  private static final int STEPS = 1 << STEPS_BITS;

  private final AtomicLongArray counts = new AtomicLongArray((Long.SIZE - STEPS_BITS) * STEPS);

  void add(long ns) {
    int step = step(Math.max(0, ns));
    counts.setRelease(step, counts.getPlain(step) + 1); // pairs with the acquire in median
  }

  private static int step(long ns) {
    if (ns < STEPS) {
      return (int) ns;
    }
    int shift = Long.SIZE - 1 - STEPS_BITS - Long.numberOfLeadingZeros(ns);
    return (shift + 1) * STEPS + (int) (ns >>> shift) - STEPS;
  }

  /// Returns the midpoint of a bucket.
  private static long middle(int step) {
    if (step < STEPS) {
      return step;
    }
    int shift = step / STEPS - 1;
    return ((long) (step % STEPS + STEPS) << shift) + (1L << shift) / 2;
  }

  /// Returns the median, or empty if there are no samples.
  OptionalLong median() {
    long all = 0;
    for (int step = 0; step < counts.length(); step++) {
      all += counts.getAcquire(step);
    }
    long below = 0;
    for (int step = 0; step < counts.length(); step++) {
      below += counts.getAcquire(step);
      if (all > 0 && below * 2 >= all) {
        return OptionalLong.of(middle(step));
      }
    }
    return OptionalLong.empty();
  }
}
