package org.vexor.turbine.source;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// What one shred source delivered in a period.
///
/// @param allShreds the distinct shreds that any source delivered
/// @param shreds those that this source delivered
/// @param first those that it delivered before any other source
/// @param delaysUpTo for each of [#DELAY_BOUNDS_NS], those that it delivered at most that long
///   after the first copy
/// @param delaySumNs the sum of its delays behind the first copy
public record SourceCounts(
    long allShreds, long shreds, long first, List<Long> delaysUpTo, double delaySumNs) {
  /// The upper bounds of the histogram's buckets: 0, and six per decade from 10 µs to 7 s.
  public static final List<Long> DELAY_BOUNDS_NS =
      LongStream.concat(
              LongStream.of(0),
              LongStream.iterate(1_000, ns -> ns <= 100_000_000, ns -> ns * 10)
                  .flatMap(ns -> LongStream.of(10, 15, 20, 30, 50, 70).map(factor -> factor * ns)))
          .boxed()
          .toList();

  SourceCounts since(SourceCounts earlier) {
    return new SourceCounts(
        allShreds - earlier.allShreds,
        shreds - earlier.shreds,
        first - earlier.first,
        IntStream.range(0, delaysUpTo.size())
            .mapToObj(i -> delaysUpTo.get(i) - earlier.delaysUpTo.get(i))
            .toList(),
        delaySumNs - earlier.delaySumNs);
  }

  /// Returns the upper bound of the bucket that holds a quantile of the delay, or `Long.MAX_VALUE`
  /// if it exceeds every bound.
  public long delayBoundNs(double quantile) {
    for (int i = 0; i < delaysUpTo.size(); i++) {
      if (delaysUpTo.get(i) >= quantile * shreds) {
        return DELAY_BOUNDS_NS.get(i);
      }
    }
    return Long.MAX_VALUE;
  }
}
