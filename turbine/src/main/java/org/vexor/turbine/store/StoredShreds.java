package org.vexor.turbine.store;

/// Receives the shreds that are read from a store.
@FunctionalInterface
public interface StoredShreds {
  /// Called for each shred, in the order of arrival.
  ///
  /// @param timeNs the shred's arrival time, as Unix time in nanoseconds
  /// @param bytes the shred; the implementation may keep this array
  void shred(long timeNs, byte[] bytes);
}
