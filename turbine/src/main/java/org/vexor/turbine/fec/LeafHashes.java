package org.vexor.turbine.fec;

import static org.vexor.turbine.shred.ShredLayout.PROOF_ENTRY_BYTES;

/// Caches the hashes of the first 64 Merkle leaves of an FEC set. Each is truncated to 20 bytes,
/// because the inner nodes of the tree use only those.
final class LeafHashes {
  private byte[] hashes = new byte[Long.SIZE * PROOF_ENTRY_BYTES];
  private long presentMask;

  void clear() {
    presentMask = 0;
  }

  /// Frees the cache, which must not be used afterwards.
  void free() {
    hashes = FecSet.EMPTY;
  }

  void put(int leaf, byte[] hash, int offset) {
    if (leaf < Long.SIZE) {
      System.arraycopy(hash, offset, hashes, leaf * PROOF_ENTRY_BYTES, PROOF_ENTRY_BYTES);
      presentMask |= 1L << leaf;
    }
  }

  /// Copies a leaf's hash to `target`, or returns false if it is unknown.
  boolean get(int leaf, byte[] target, int offset) {
    if (leaf >= Long.SIZE || (presentMask >>> leaf & 1) == 0) {
      return false;
    }
    System.arraycopy(hashes, leaf * PROOF_ENTRY_BYTES, target, offset, PROOF_ENTRY_BYTES);
    return true;
  }
}
