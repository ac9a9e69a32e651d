package org.vexor.turbine.fec;

import org.vexor.turbine.merkle.MerkleHasher;
import org.vexor.turbine.shred.ShredView;

/// Computes Merkle roots for tests.
public final class Roots {
  private Roots() {}

  /// Returns a shred's 32-byte root in a new array.
  public static byte[] of(ShredView shred) {
    byte[] root = new byte[32];
    new MerkleHasher().root(shred, root, 0);
    return root;
  }
}
