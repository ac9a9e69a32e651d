package org.vexor.solana.crypto;

import java.util.BitSet;
import java.util.List;
import org.apiguardian.api.API;

/// Verifies signatures. [Ed25519Verifier] applies the cluster's rules. Implementations need not be
/// thread-safe.
@FunctionalInterface
@API(status = API.Status.STABLE)
public interface SignatureVerifier {
  /// Verifies the 64-byte signature at `signatureOffset` against the message and the 32-byte key at
  /// `keyOffset`.
  boolean verify(
      byte[] message,
      int messageOffset,
      int messageLength,
      byte[] signature,
      int signatureOffset,
      byte[] key,
      int keyOffset);

  /// Verifies one signed message.
  default boolean verify(SignedMessage signed) {
    return verify(
        signed.message(),
        signed.messageOffset(),
        signed.messageLength(),
        signed.signature(),
        signed.signatureOffset(),
        signed.key(),
        signed.keyOffset());
  }

  /// Verifies a batch, with the same results as single verification, and returns the indexes that
  /// failed.
  default BitSet verifyMany(List<SignedMessage> batch) {
    BitSet failed = new BitSet(batch.size());
    for (int i = 0; i < batch.size(); i++) {
      failed.set(i, !verify(batch.get(i)));
    }
    return failed;
  }
}
