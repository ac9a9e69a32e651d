package org.vexor.turbine.shred;

/// The size limits of a slot, which scale with its duration (Agave, `runtime/src/slot_params.rs`).
///
/// @param shreds the maximum number of data shreds, and of coding shreds
/// @param entryBytes the maximum total size of the block's components
public record SlotLimits(int shreds, int entryBytes) {
  private static final int LONGEST_MS = 400;
  private static final int SHORTEST_MS = 200;
  private static final int STEP_MS = 50;
  private static final int LONGEST_ENTRY_BYTES = 20 << 20;

  /// The limits of the longest slots, which are an upper bound for every cluster.
  public static final SlotLimits LONGEST = ofSlotTime(LONGEST_MS);

  /// Returns the limits for a slot duration, rounded up to the next one that a cluster can have.
  ///
  /// @param slotMs the configured or measured slot duration
  public static SlotLimits ofSlotTime(long slotMs) {
    long steps = Math.ceilDiv(Math.clamp(slotMs, SHORTEST_MS, LONGEST_MS), STEP_MS);
    int share = (int) steps * STEP_MS;
    return new SlotLimits(
        ShredFilter.DEFAULT_INDEX_LIMIT * share / LONGEST_MS,
        (int) ((long) LONGEST_ENTRY_BYTES * share / LONGEST_MS));
  }
}
