package org.vexor.solana;

import org.apiguardian.api.API;

/// A cluster's epoch schedule, which maps slots to epochs. Slots and epochs are never negative.
///
/// With warm-up, epoch 0 has [#WARM_UP_FIRST_SLOTS] slots, and the length doubles each epoch until
/// it reaches `slotsPerEpoch` (agave sdk epoch-schedule). Mainnet has no warm-up.
///
/// @param slotsPerEpoch the epoch length after warm-up; at least [#WARM_UP_FIRST_SLOTS]
/// @param warmUp whether the first epochs are shorter
@API(status = API.Status.STABLE)
public record Epochs(long slotsPerEpoch, boolean warmUp) {
  /// The length of epoch 0 with warm-up.
  public static final int WARM_UP_FIRST_SLOTS = 32;

  /// The number of consecutive slots with the same leader.
  public static final int LEADER_WINDOW_SLOTS = 4;

  /// The schedule of mainnet and devnet. Testnet has the same epoch length, but with warm-up.
  public static final Epochs PUBLIC_CLUSTERS = new Epochs(432_000, false);

  /// @throws IllegalArgumentException if `slotsPerEpoch` is out of range
  public Epochs {
    if (slotsPerEpoch < WARM_UP_FIRST_SLOTS || slotsPerEpoch > 1L << 62) {
      throw new IllegalArgumentException(
          "slots per epoch must be " + WARM_UP_FIRST_SLOTS + " to 2^62, got " + slotsPerEpoch);
    }
  }

  /// Returns the first slot of the leader window that contains `slot`. Assumes that epoch lengths
  /// are multiples of the window, as on every cluster.
  public static long leaderWindowStart(long slot) {
    return slot & -(long) LEADER_WINDOW_SLOTS;
  }

  /// Returns the epoch of `slot`.
  public long epoch(long slot) {
    if (slot < firstNormalSlot()) {
      return 63L - Long.numberOfLeadingZeros(slot + WARM_UP_FIRST_SLOTS) - warmUpShift();
    }
    return (slot - firstNormalSlot()) / slotsPerEpoch + firstNormalEpoch();
  }

  /// Returns the offset of `slot` within its epoch.
  public long slotIndex(long slot) {
    return slot - firstSlot(epoch(slot));
  }

  /// Returns the first slot of `epoch`.
  public long firstSlot(long epoch) {
    if (epoch < firstNormalEpoch()) {
      return (long) WARM_UP_FIRST_SLOTS * ((1L << epoch) - 1);
    }
    return (epoch - firstNormalEpoch()) * slotsPerEpoch + firstNormalSlot();
  }

  /// Returns the number of slots in `epoch`.
  public long slots(long epoch) {
    return epoch < firstNormalEpoch() ? (long) WARM_UP_FIRST_SLOTS << epoch : slotsPerEpoch;
  }

  /// Returns the first epoch after warm-up.
  public long firstNormalEpoch() {
    return warmUp ? 64L - Long.numberOfLeadingZeros(slotsPerEpoch - 1) - warmUpShift() : 0;
  }

  /// Returns the first slot after warm-up.
  public long firstNormalSlot() {
    return warmUp ? (1L << (firstNormalEpoch() + warmUpShift())) - WARM_UP_FIRST_SLOTS : 0;
  }

  private static int warmUpShift() {
    return Integer.numberOfTrailingZeros(WARM_UP_FIRST_SLOTS);
  }
}
