package org.vexor.packet.overload;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;

/// Estimates which senders are the most frequent. Each of 256 hash buckets tracks one candidate
/// with the Boyer-Moore majority vote algorithm, so counts are lower bounds. Only one thread may
/// call [#add]; any thread may read the results with [#top].
public final class TopSources {
  private static final int INDEX_BITS = 8;

  /// The candidate of each bucket, as a [SourceKey].
  private final AtomicLongArray keys = new AtomicLongArray(1 << INDEX_BITS);

  /// The vote count of each bucket: a packet from the candidate adds 1, and any other packet
  /// subtracts 1. At 0, the next sender becomes the candidate.
  private final AtomicLongArray counts = new AtomicLongArray(1 << INDEX_BITS);

  /// Counts one packet from a sender.
  ///
  /// @param source the sender's IP address, encoded as a [SourceKey]
  public void add(long source) {
    int bucket = SourceKey.index(source, INDEX_BITS);
    long count = counts.getPlain(bucket);
    if (count == 0) {
      keys.setRelease(bucket, source);
    }
    counts.setRelease(bucket, keys.getPlain(bucket) == source ? count + 1 : count - 1);
  }

  /// Sums the counts of several instances, and returns the addresses of the `limit` most frequent
  /// senders with their counts, highest first.
  public static Map<String, Long> top(List<TopSources> tables, int limit) {
    Map<Long, Long> sums = new HashMap<>();
    for (TopSources table : tables) {
      for (int bucket = 0; bucket < 1 << INDEX_BITS; bucket++) {
        long count = table.counts.getAcquire(bucket);
        if (count > 0) {
          sums.merge(table.keys.getAcquire(bucket), count, Long::sum);
        }
      }
    }
    Map<String, Long> top = new LinkedHashMap<>();
    sums.entrySet().stream()
        .sorted(Map.Entry.<Long, Long>comparingByValue().reversed())
        .limit(limit)
        .forEach(entry -> top.put(SourceKey.toString(entry.getKey()), entry.getValue()));
    return top;
  }
}
