package org.vexor.turbine.shred;

/// The size limits of a slot, which scale with its duration (Agave, `runtime/src/slot_params.rs`).
///
/// @param shreds the maximum number of data shreds, and of coding shreds
public record SlotLimits(int shreds) {
  private static final int MAX_SLOT_MS = 400;
  private static final int MIN_SLOT_MS = 200;
  private static final int STEP_MS = 50;

  /// Returns the limits for a slot duration. The duration is first clamped to 200..400 ms and
  /// rounded up to a multiple of 50 ms, because clusters use only those values.
  ///
  /// @param slotMs the configured or measured slot duration
  public static SlotLimits ofSlotTime(long slotMs) {
    long steps = Math.ceilDiv(Math.clamp(slotMs, MIN_SLOT_MS, MAX_SLOT_MS), STEP_MS);
    int roundedMs = (int) steps * STEP_MS;
    return new SlotLimits(ShredFilter.DEFAULT_INDEX_LIMIT * roundedMs / MAX_SLOT_MS);
  }
}
