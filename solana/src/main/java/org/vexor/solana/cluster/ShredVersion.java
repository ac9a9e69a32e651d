package org.vexor.solana.cluster;

import org.vexor.solana.Hash;

/// Computes the shred version, which identifies a cluster in every shred and contact info (agave
/// sdk shred-version).
public final class ShredVersion {
  private ShredVersion() {}

  /// Returns the shred version, 1 to 65535, of a cluster without hard forks.
  public static int of(Hash genesis) {
    byte[] hash = genesis.bytes();
    int folded = 0;
    for (int i = 0; i < hash.length; i += 2) {
      folded ^= (hash[i] & 0xff) << 8 | (hash[i + 1] & 0xff);
    }
    return Math.min(folded + 1, 0xffff);
  }
}
