package org.vexor.solana.rpc;

import com.fasterxml.jackson.databind.JsonNode;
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
  ///
  /// @param account the `value` of `getAccountInfo`; null if the account does not exist
  /// @throws IllegalArgumentException if the account's data is missing, which says nothing about it
  static Optional<Hash> nonceOf(JsonNode account) {
    if (account.isNull()) {
      return Optional.empty();
    }
    JsonNode text = account.path("data").path(0);
    if (!text.isTextual()) {
      throw new IllegalArgumentException("expected the account's data in base64");
    }
    byte[] data = Base64.getDecoder().decode(text.textValue());
    return data.length < NONCE_OFFSET + Hash.LENGTH || data[Integer.BYTES] != 1
        ? Optional.empty()
        : Optional.of(Hash.of(data, NONCE_OFFSET));
  }
}
