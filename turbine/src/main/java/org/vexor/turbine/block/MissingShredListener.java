package org.vexor.turbine.block;

/// Receives reports of data shreds that should have arrived by now, so that they can be requested
/// from other nodes.
@FunctionalInterface
public interface MissingShredListener {
  /// Reports a missing data shred.
  ///
  /// @param orLater true if the slot's last index is unknown, so that shreds after `index` may be
  ///   missing too
  void missing(long slot, int index, boolean orLater);

  /// Reports an FEC set that has too few shreds for recovery. The default implementation calls
  /// [#missing] for the first `needed` missing data shreds.
  ///
  /// @param absent a bit mask in which bit i is set if data shred `fecSetIndex + i` is missing
  /// @param needed how many more shreds recovery needs; any of the missing ones can be used
  default void missingSet(long slot, int fecSetIndex, int absent, int needed) {
    int remaining = absent;
    for (int i = 0; i < needed && remaining != 0; i++, remaining &= remaining - 1) {
      missing(slot, fecSetIndex + Integer.numberOfTrailingZeros(remaining), false);
    }
  }
}
