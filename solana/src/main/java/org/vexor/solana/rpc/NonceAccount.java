package org.vexor.solana.rpc;

import java.util.Base64;
import java.util.Optional;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;

/// Decodes the data of a durable nonce account.
final class NonceAccount {
  private static final int NONCE_OFFSET = 2 * Integer.BYTES + Pubkey.LENGTH;

  private NonceAccount() {}

  /// Parses a nonce account: u32 version, u32 state (1 is initialized), authority, nonce, u64 fee
  /// (solana-nonce, bincode).
  static Optional<Hash> nonceOf(String base64) {
    byte[] data = Base64.getDecoder().decode(base64);
    return data.length < NONCE_OFFSET + Hash.LENGTH || data[Integer.BYTES] != 1
        ? Optional.empty()
        : Optional.of(Hash.of(data, NONCE_OFFSET));
  }
}
