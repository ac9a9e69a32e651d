package org.vexor.solana.crypto;

import java.security.DigestException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.lanes.EquationLanes;

/// Verifies several signatures in SIMD lanes, by the same rules as [Ed25519Verifier]. Not
/// thread-safe.
final class SignatureLanes {
  private static final int R_BYTES = Signature.LENGTH / 2;

  private final EquationLanes lanes;
  private final MessageDigest sha512;
  private final byte[] hash = new byte[64];

  SignatureLanes(EquationLanes lanes) {
    this.lanes = lanes;
    try {
      this.sha512 = MessageDigest.getInstance("SHA-512");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-512 is not available in this JDK", e);
    }
  }

  /// Returns the number of lanes.
  int width() {
    return lanes.width();
  }

  /// Verifies up to [#width] signatures, starting at `first`.
  ///
  /// @return a mask in which bit `i` is set if signature `first + i` is valid
  int verify(List<SignedMessage> batch, int first) {
    int wellFormed = 0;
    int count = Math.min(width(), batch.size() - first);
    for (int i = 0; i < count; i++) {
      SignedMessage signed = batch.get(first + i);
      if (StrictRules.accepts(
          signed.signature(), signed.signatureOffset(), signed.key(), signed.keyOffset())) {
        load(i, signed);
        wellFormed |= 1 << i;
      }
    }
    return wellFormed & lanes.check();
  }

  private void load(int lane, SignedMessage signed) {
    sha512.update(signed.signature(), signed.signatureOffset(), R_BYTES);
    sha512.update(signed.key(), signed.keyOffset(), Ed25519Provider.KEY_LENGTH);
    sha512.update(signed.message(), signed.messageOffset(), signed.messageLength());
    try {
      sha512.digest(hash, 0, hash.length);
    } catch (DigestException e) {
      throw new IllegalStateException("unexpected SHA-512 digest length", e);
    }
    lanes.load(
        lane, hash, signed.signature(), signed.signatureOffset(), signed.key(), signed.keyOffset());
  }
}
