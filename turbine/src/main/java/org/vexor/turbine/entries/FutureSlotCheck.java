package org.vexor.turbine.entries;

import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Detects a start slot so far beyond the cluster's slot that it is probably a checkpoint from
/// before a cluster reset. Not thread-safe.
///
/// A node's estimate of the cluster's slot can be too low after a start or during an outage. The
/// check therefore fails only after the estimate has advanced for some time and is still too low.
public final class FutureSlotCheck {
  private static final long MAX_SLOTS_AHEAD = 512;
  private static final long MIN_ADVANCE_SLOTS = 16;
  private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

  private final long startSlot;

  /// The cluster's slot when `startSlot` was first too far ahead; negative while it is not.
  private long sinceSlot = -1;

  private long sinceNs;

  public FutureSlotCheck(long startSlot) {
    this.startSlot = startSlot;
  }

  /// Returns the error message if the consumer must stop waiting. Call it periodically.
  ///
  /// @param clusterSlot negative if it is unknown
  /// @param nowNs the time of a monotonic clock
  public Optional<String> failure(long clusterSlot, long nowNs) {
    if (clusterSlot < 0 || startSlot - clusterSlot <= MAX_SLOTS_AHEAD) {
      sinceSlot = -1;
    } else if (sinceSlot < 0 || clusterSlot < sinceSlot) {
      sinceSlot = clusterSlot;
      sinceNs = nowNs;
    } else if (clusterSlot - sinceSlot >= MIN_ADVANCE_SLOTS && nowNs - sinceNs >= TIMEOUT_NS) {
      return Optional.of(
          ("cannot start at slot %d: the cluster is at slot %d; if it was reset, discard the"
                  + " checkpoint, and otherwise check that the node's shreds are current")
              .formatted(startSlot, clusterSlot));
    }
    return Optional.empty();
  }
}
