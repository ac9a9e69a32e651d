package org.vexor.turbine.block;

/// Is told of data shreds that should have come by now.
@FunctionalInterface
public interface MissingSink {
  /// One shred.
  ///
  /// @param orLater whether any shred of the slot from this index on would help, since nobody knows
  ///   where the slot ends
  void missing(long slot, int index, boolean orLater);

  /// An FEC set that cannot be recovered yet. The default reports its first `needed` missing
  /// shreds.
  ///
  /// @param absent bit i is set if data shred `fecSetIndex + i` is missing
  /// @param needed how many of those recovery needs; any will do
  default void missingSet(long slot, int fecSetIndex, int absent, int needed) {
    int left = absent;
    for (int i = 0; i < needed && left != 0; i++, left &= left - 1) {
      missing(slot, fecSetIndex + Integer.numberOfTrailingZeros(left), false);
    }
  }
}
