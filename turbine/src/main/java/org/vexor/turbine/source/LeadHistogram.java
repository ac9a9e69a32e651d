package org.vexor.turbine.source;

import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLongArray;

/// A histogram of the times by which a shred source was ahead of the others. It is log-linear, with
/// eight buckets per power of two. One thread writes, and other threads may read concurrently.
final class LeadHistogram {
  private static final int SUB_BUCKET_BITS = 3;
  private static final int SUB_BUCKETS = 1 << SUB_BUCKET_BITS;

  private final AtomicLongArray counts =
      new AtomicLongArray((Long.SIZE - SUB_BUCKET_BITS) * SUB_BUCKETS);

  void add(long ns) {
    int bucket = bucket(Math.max(0, ns));
    counts.setRelease(bucket, counts.getPlain(bucket) + 1); // pairs with median()
  }

  private static int bucket(long ns) {
    if (ns < SUB_BUCKETS) {
      return (int) ns;
    }
    int shift = Long.SIZE - 1 - SUB_BUCKET_BITS - Long.numberOfLeadingZeros(ns);
    return (shift + 1) * SUB_BUCKETS + (int) (ns >>> shift) - SUB_BUCKETS;
  }

  /// Returns the midpoint of a bucket.
  private static long midpoint(int bucket) {
    if (bucket < SUB_BUCKETS) {
      return bucket;
    }
    int shift = bucket / SUB_BUCKETS - 1;
    return ((long) (bucket % SUB_BUCKETS + SUB_BUCKETS) << shift) + (1L << shift) / 2;
  }

  /// Returns the median, or empty if there are no samples.
  OptionalLong median() {
    long total = 0;
    for (int bucket = 0; bucket < counts.length(); bucket++) {
      total += counts.getAcquire(bucket);
    }
    long cumulative = 0;
    for (int bucket = 0; bucket < counts.length(); bucket++) {
      cumulative += counts.getAcquire(bucket);
      if (total > 0 && cumulative * 2 >= total) {
        return OptionalLong.of(midpoint(bucket));
      }
    }
    return OptionalLong.empty();
  }
}
