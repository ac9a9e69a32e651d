package org.vexor.turbine.store;

import java.time.Duration;

/// How much a store keeps.
///
/// @param maxBytes most bytes on disk; the oldest segment goes when a new one would exceed them
/// @param maxAge how long shreds are kept at least where there is room, and at most one segment
///   longer
/// @param segmentBytes length at which a segment is full
public record StoreOptions(long maxBytes, Duration maxAge, int segmentBytes) {
  private static final int DEFAULT_SEGMENT_BYTES = 64 << 20;
  private static final int MIN_SEGMENT_BYTES = 4 << 10;
  private static final int MAX_SEGMENT_BYTES = 512 << 20;

  /// Refuses what no store can keep to.
  public StoreOptions {
    if (segmentBytes < MIN_SEGMENT_BYTES || segmentBytes > MAX_SEGMENT_BYTES) {
      throw new IllegalArgumentException(
          "segment size %d is not between %d and %d bytes"
              .formatted(segmentBytes, MIN_SEGMENT_BYTES, MAX_SEGMENT_BYTES));
    }
    if (maxBytes < 2L * segmentBytes || maxAge.isNegative() || maxAge.isZero()) {
      throw new IllegalArgumentException(
          ("invalid ledger size %d or retention %s: it needs two segments of %d bytes"
                  + " and a positive retention")
              .formatted(maxBytes, maxAge, segmentBytes));
    }
  }

  /// Keeps so many bytes, however old.
  public static StoreOptions ofBytes(long maxBytes) {
    long segment = Math.clamp(maxBytes / 8, MIN_SEGMENT_BYTES, DEFAULT_SEGMENT_BYTES);
    return new StoreOptions(maxBytes, Duration.ofDays(36_500), (int) segment);
  }
}
