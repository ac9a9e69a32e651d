package org.vexor.turbine.store;

/// Receives the shreds that are read from a store.
@FunctionalInterface
public interface StoredShreds {
  /// Called for each shred, in the order of arrival.
  ///
  /// @param timeNs its arrival, as Unix time in nanoseconds
  /// @param bytes owned by the callee
  void shred(long timeNs, byte[] bytes);
}
