package org.vexor.turbine.shredder;

/// Receives shreds in order: the 32 data shreds of an FEC set, then its 32 coding shreds.
@FunctionalInterface
public interface ShredOutput {
  /// Handles a shred, whose bytes are valid until this method returns.
  void shred(byte[] bytes, int offset, int length);
}
