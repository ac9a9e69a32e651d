package org.vexor.turbine.source;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongSupplier;

/// The statistics of one shred source: how many shreds it delivered, and how far behind the first
/// copy. The verifying thread publishes them at intervals. The public methods are thread-safe.
public final class SourceStatistics {
  static final long PUBLISH_INTERVAL_NS = 500_000_000;

  private static final long RECENT_INTERVALS =
      Duration.ofMinutes(1).toNanos() / PUBLISH_INTERVAL_NS;
  private static final long[] BOUNDS_NS =
      SourceCounts.DELAY_BOUNDS_NS.stream().mapToLong(Long::longValue).toArray();

  private record Published(SourceCounts total, SourceCounts minuteAgo, long silentIntervals) {}

  private final String name;
  private final int sourceIndex;
  private final LongSupplier lost;

  /// The delays by bucket. The last bucket has no upper bound.
  private final long[] buckets = new long[BOUNDS_NS.length + 1];

  private final ArrayDeque<SourceCounts> history = new ArrayDeque<>();
  private long first;
  private double delaySumNs;
  private volatile Published published;

  /// Creates empty statistics.
  ///
  /// @param sourceIndex the source's index among the sources of its receiver
  /// @param lost supplies the number of datagrams dropped because the source's queue was full
  SourceStatistics(String name, int sourceIndex, LongSupplier lost) {
    this.name = name;
    this.sourceIndex = sourceIndex;
    this.lost = lost;
    history.add(counts(0));
    published = new Published(history.getFirst(), history.getFirst(), 0);
  }

  /// Returns the display name.
  public String name() {
    return name;
  }

  int sourceIndex() {
    return sourceIndex;
  }

  /// Records a shred. A negative delay counts as 0.
  void record(boolean wasFirst, long delayNs) {
    int found = Arrays.binarySearch(BOUNDS_NS, delayNs);
    buckets[found >= 0 ? found : -found - 1]++;
    delaySumNs += (double) Math.max(0, delayNs);
    first += wasFirst ? 1 : 0;
  }

  /// Ends an interval.
  ///
  /// @param allShreds the number of distinct shreds from all sources since the start
  void publish(long allShreds) {
    SourceCounts previous = history.getLast();
    SourceCounts total = counts(allShreds);
    history.add(total);
    if (history.size() > RECENT_INTERVALS + 1) {
      history.removeFirst();
    }
    long silent = published.silentIntervals + (allShreds > previous.allShreds() ? 1 : 0);
    published =
        new Published(total, history.getFirst(), total.shreds() > previous.shreds() ? 0 : silent);
  }

  private SourceCounts counts(long allShreds) {
    var upTo = new ArrayList<Long>(BOUNDS_NS.length);
    long shreds = 0;
    for (int i = 0; i < BOUNDS_NS.length; i++) {
      shreds += buckets[i];
      upTo.add(shreds);
    }
    return new SourceCounts(
        allShreds, shreds + buckets[BOUNDS_NS.length], first, List.copyOf(upTo), delaySumNs);
  }

  /// Returns the counts since the start.
  public SourceCounts total() {
    return published.total;
  }

  /// Returns the counts of the last minute.
  public SourceCounts recent() {
    Published now = published;
    return now.total.since(now.minuteAgo);
  }

  /// Returns for how long other sources have delivered since this source's last valid shred.
  public Duration silence() {
    return Duration.ofNanos(published.silentIntervals * PUBLISH_INTERVAL_NS);
  }

  /// Returns the number of datagrams dropped because the source's queue was full.
  public long lost() {
    return lost.getAsLong();
  }
}
