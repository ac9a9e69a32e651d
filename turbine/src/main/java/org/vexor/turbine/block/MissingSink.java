package org.vexor.turbine.block;

/// Receives the data shreds that are overdue.
@FunctionalInterface
public interface MissingSink {
  /// Reports a missing shred.
  ///
  /// @param orLater whether any shred from this index on would help, because the end of the slot is
  ///   unknown
  void missing(long slot, int index, boolean orLater);

  /// Reports an FEC set that cannot be recovered yet. The default reports its first `needed`
  /// missing shreds.
  ///
  /// @param absent bit i is set if data shred `fecSetIndex + i` is missing
  /// @param needed how many of the missing shreds recovery needs; any will do
  default void missingSet(long slot, int fecSetIndex, int absent, int needed) {
    int left = absent;
    for (int i = 0; i < needed && left != 0; i++, left &= left - 1) {
      missing(slot, fecSetIndex + Integer.numberOfTrailingZeros(left), false);
    }
  }
}
