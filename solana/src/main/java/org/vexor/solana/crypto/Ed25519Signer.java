package org.vexor.solana.crypto;

import java.security.InvalidKeyException;
import java.security.SignatureException;
import java.util.Objects;
import org.apiguardian.api.API;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;

/// A reusable signer for one keypair. Thread-safe: calls are serialized, so use one signer per
/// thread to sign in parallel.
@API(status = API.Status.STABLE)
public final class Ed25519Signer {
  private final java.security.Signature engine;
  private final Pubkey publicKey;

  /// @throws IllegalStateException if `keypair` was destroyed
  public Ed25519Signer(Keypair keypair) {
    this(Ed25519Provider.best(), keypair);
  }

  /// Creates a signer with the JDK's provider, which is slower but avoids loading the native
  /// library.
  public static Ed25519Signer ofJdk(Keypair keypair) {
    return new Ed25519Signer(Ed25519Provider.jdk(), keypair);
  }

  Ed25519Signer(Ed25519Provider provider, Keypair keypair) {
    engine = provider.signature();
    publicKey = keypair.publicKey();
    try {
      engine.initSign(keypair.privateKey());
    } catch (InvalidKeyException e) {
      throw new IllegalStateException(
          "provider " + provider.name() + " rejected the key of " + publicKey, e);
    }
  }

  /// Returns the signer's public key.
  public Pubkey publicKey() {
    return publicKey;
  }

  /// Signs a range of `message`, and writes the 64-byte signature to `target` at `targetOffset`.
  ///
  /// @throws IndexOutOfBoundsException if a range is outside its array
  public synchronized void sign(
      byte[] message, int offset, int length, byte[] target, int targetOffset) {
    Objects.checkFromIndexSize(offset, length, message.length);
    Objects.checkFromIndexSize(targetOffset, Signature.LENGTH, target.length);
    try {
      // Ed25519 hashes the message twice, and a change in between discloses the key (RFC 8032
      // section 5.1.6).
      // Both providers copy the message here, and the lock protects that copy.
      engine.update(message, offset, length);
      engine.sign(target, targetOffset, Signature.LENGTH);
    } catch (SignatureException e) {
      throw new IllegalStateException("cannot sign as " + publicKey, e);
    }
  }

  /// Signs the message.
  public Signature sign(byte[] message) {
    byte[] signature = new byte[Signature.LENGTH];
    sign(message, 0, message.length, signature, 0);
    return Signature.of(signature);
  }
}
