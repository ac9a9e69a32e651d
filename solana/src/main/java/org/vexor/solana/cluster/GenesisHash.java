package org.vexor.solana.cluster;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.vexor.solana.Hash;

/// Computes the genesis hash that identifies a cluster: the SHA-256 of its serialized genesis
/// configuration.
public final class GenesisHash {
  private GenesisHash() {}

  /// Hashes the content of a `genesis.bin`.
  public static Hash of(byte[] genesis) {
    return Hash.of(sha256().digest(genesis));
  }

  static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available in this JDK", e);
    }
  }
}
