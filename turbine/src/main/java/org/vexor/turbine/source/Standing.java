package org.vexor.turbine.source;

import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/// The statistics of one shred source, relative to the others. Thread-safe.
public final class Standing {
  private final String name;
  private final int number;
  private final LongSupplier lost;
  private final AtomicLong shreds = new AtomicLong();
  private final AtomicLong first = new AtomicLong();
  private final LeadHistogram leads = new LeadHistogram();

  /// @param number the source's index within its receiver
  /// @param lost supplies the number of datagrams dropped because its queue was full
  Standing(String name, int number, LongSupplier lost) {
    this.name = name;
    this.number = number;
    this.lost = lost;
  }

  /// Returns the display name.
  public String name() {
    return name;
  }

  int number() {
    return number;
  }

  void recordShred(boolean wasFirst) {
    shreds.setRelease(shreds.getPlain() + 1); // single writer
    if (wasFirst) {
      first.setRelease(first.getPlain() + 1);
    }
  }

  void recordLead(long ns) {
    leads.add(ns);
  }

  /// Returns the number of distinct, verified shreds that it delivered.
  public long shreds() {
    return shreds.getAcquire();
  }

  /// Returns the number of shreds that it delivered before any other source.
  public long first() {
    return first.getAcquire();
  }

  /// Returns the number of datagrams dropped because its queue was full.
  public long lost() {
    return lost.getAsLong();
  }

  /// Returns its median lead over the second source, for the shreds that it delivered first.
  public OptionalLong medianLeadNs() {
    return leads.median();
  }
}
