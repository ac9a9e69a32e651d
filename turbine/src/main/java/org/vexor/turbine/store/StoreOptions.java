package org.vexor.turbine.store;

import java.time.Duration;

/// The size and retention limits of a ledger, which stores shreds in files called segments.
///
/// @param maxBytes the maximum size on disk; the oldest segment is deleted when a new one would
///   exceed it
/// @param maxAge a segment is deleted when its newest shred is older than this by the wall clock,
///   since the age must survive restarts
/// @param segmentBytes the length at which a segment is closed and the next one is started
public record StoreOptions(long maxBytes, Duration maxAge, int segmentBytes) {
  private static final int DEFAULT_SEGMENT_BYTES = 64 << 20;
  private static final int MIN_SEGMENT_BYTES = 4 << 10;
  private static final int MAX_SEGMENT_BYTES = 512 << 20;

  /// Validates the limits.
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

  /// Returns options with this size limit and, in effect, no age limit.
  public static StoreOptions ofBytes(long maxBytes) {
    long segmentSize = Math.clamp(maxBytes / 8, MIN_SEGMENT_BYTES, DEFAULT_SEGMENT_BYTES);
    return new StoreOptions(maxBytes, Duration.ofDays(36_500), (int) segmentSize);
  }
}
