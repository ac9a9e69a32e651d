package org.vexor.solana.transaction;

import org.apiguardian.api.API;

/// Verifies an Ed25519 signature whose inputs are ranges of one array. The implementation chooses
/// how strict the verification is.
@FunctionalInterface
@API(status = API.Status.STABLE)
public interface SignatureCheck {
  /// Returns whether the 64 bytes at `signatureOffset` are a valid signature of the message by the
  /// 32-byte key at `keyOffset`.
  boolean verify(
      byte[] bytes, int keyOffset, int signatureOffset, int messageOffset, int messageLength);
}
