package org.vexor.solana.crypto;

import org.apiguardian.api.API;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;

/// A message, signature and public key to verify, as ranges of one or more arrays. The arrays are
/// not copied, and must not change while this is in use.
@SuppressWarnings("ArrayRecordComponent") // only passed to a verifier, never compared
@API(status = API.Status.STABLE)
public record SignedMessage(
    byte[] message,
    int messageOffset,
    int messageLength,
    byte[] signature,
    int signatureOffset,
    byte[] key,
    int keyOffset) {

  /// Creates one for a whole message array.
  public static SignedMessage of(byte[] message, Signature signature, Pubkey signer) {
    return new SignedMessage(message, 0, message.length, signature.bytes(), 0, signer.bytes(), 0);
  }
}
