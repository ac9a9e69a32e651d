package org.vexor.solana.cluster;

import org.vexor.base.Digests;
import org.vexor.solana.Hash;

/// Computes the genesis hash that identifies a cluster: the SHA-256 of its serialized genesis
/// configuration.
public final class GenesisHash {
  private GenesisHash() {}

  /// Hashes the content of a `genesis.bin`.
  public static Hash of(byte[] genesis) {
    return Hash.of(Digests.sha256().digest(genesis));
  }
}
