package org.vexor.turbine.source;

import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// The statistics of one shred source: how many shreds it delivered, and how often and by how much
/// it was faster than the other sources. The public methods are thread-safe.
public final class SourceStatistics {
  private final String name;
  private final int sourceIndex;
  private final LongSupplier lost;
  private final AtomicLong shreds = new AtomicLong();
  private final AtomicLong first = new AtomicLong();
  private final LeadHistogram leads = new LeadHistogram();

  /// Creates empty statistics.
  ///
  /// @param sourceIndex the source's index among the sources of its receiver
  /// @param lost supplies the number of datagrams dropped because the source's queue was full
  SourceStatistics(String name, int sourceIndex, LongSupplier lost) {
    this.name = name;
    this.sourceIndex = sourceIndex;
    this.lost = lost;
  }

  /// Returns the display name.
  public String name() {
    return name;
  }

  int sourceIndex() {
    return sourceIndex;
  }

  void recordShred(boolean wasFirst) {
    shreds.setRelease(shreds.getPlain() + 1); // only one thread writes
    if (wasFirst) {
      first.setRelease(first.getPlain() + 1);
    }
  }

  /// Records that the source delivered a shred this many nanoseconds before any other source.
  void recordLead(long ns) {
    leads.add(ns);
  }

  /// Returns the number of distinct, verified shreds that the source delivered.
  public long shreds() {
    return shreds.getAcquire();
  }

  /// Returns the number of shreds that the source delivered before any other source.
  public long first() {
    return first.getAcquire();
  }

  /// Returns the number of datagrams dropped because the source's queue was full.
  public long lost() {
    return lost.getAsLong();
  }

  /// Returns the median time by which the source was ahead of the next fastest source, over the
  /// shreds that it delivered first. Returns empty if there are no samples.
  public OptionalLong medianLeadNs() {
    return leads.median();
  }
}
