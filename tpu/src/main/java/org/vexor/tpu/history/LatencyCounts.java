package org.vexor.tpu.history;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/// A cumulative latency histogram, in the form that Prometheus uses.
///
/// @param upTo for each bound in [#BOUNDS_NS], the number of samples that do not exceed it
/// @param count the number of samples
/// @param sumNs the sum of all samples in nanoseconds, accurate to 1 %
public record LatencyCounts(List<Long> upTo, long count, double sumNs) {
  /// The upper bounds of the buckets. They range from 5 ms, the latency to a nearby leader, to 30
  /// s, about half the lifetime of a blockhash.
  public static final List<Long> BOUNDS_NS =
      List.of(
          millisToNanos(5),
          millisToNanos(10),
          millisToNanos(25),
          millisToNanos(50),
          millisToNanos(100),
          millisToNanos(250),
          millisToNanos(500),
          millisToNanos(1_000),
          millisToNanos(2_500),
          millisToNanos(5_000),
          millisToNanos(10_000),
          millisToNanos(30_000));

  public LatencyCounts {
    upTo = List.copyOf(upTo);
  }

  private static long millisToNanos(long millis) {
    return TimeUnit.MILLISECONDS.toNanos(millis);
  }

  /// Converts a histogram in which one recorded unit is `unitNs` nanoseconds.
  static LatencyCounts of(Histogram histogram, long unitNs) {
    long count = histogram.getTotalCount();
    if (count == 0) {
      return new LatencyCounts(Collections.nCopies(BOUNDS_NS.size(), 0L), 0, 0);
    }
    var upTo = new ArrayList<Long>(BOUNDS_NS.size());
    for (long boundNs : BOUNDS_NS) {
      upTo.add(Math.min(count, histogram.getCountBetweenValues(0, boundNs / unitNs)));
    }
    return new LatencyCounts(upTo, count, histogram.getMean() * count * unitNs);
  }
}
