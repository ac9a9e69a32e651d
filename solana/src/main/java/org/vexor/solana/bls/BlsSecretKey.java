package org.vexor.solana.bls;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.apiguardian.api.API;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;
import supranational.blst.P1;
import supranational.blst.P2;
import supranational.blst.SecretKey;

/// A validator's BLS secret key, which signs its votes. Immutable, thread-safe and never printed.
@API(status = API.Status.STABLE)
public final class BlsSecretKey {
  /// The length of a secret key in bytes.
  public static final int LENGTH = 32;

  private static final byte[] DERIVATION_MESSAGE =
      "bls-key-derive-alpenglow".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] POSSESSION_PREFIX = "ALPENGLOW".getBytes(StandardCharsets.US_ASCII);

  private final SecretKey scalar;
  private final BlsPublicKey publicKey;

  private BlsSecretKey(SecretKey scalar) {
    this.scalar = scalar;
    this.publicKey = new BlsPublicKey(new P1(scalar).to_affine());
  }

  /// Derives a key from key material, with the draft's KeyGen and no salt or info.
  ///
  /// @throws IllegalArgumentException if there are fewer than [#LENGTH] bytes
  public static BlsSecretKey generate(byte[] secret) {
    if (secret.length < LENGTH) {
      throw new IllegalArgumentException(
          "a BLS key needs at least " + LENGTH + " bytes of key material, got " + secret.length);
    }
    BlsLibrary.load();
    var scalar = new SecretKey();
    scalar.keygen(secret);
    return new BlsSecretKey(scalar);
  }

  /// Derives the key of an authorized voter from its Ed25519 keypair, so that it needs no separate
  /// file.
  ///
  /// @throws IllegalStateException if `voter` was destroyed
  public static BlsSecretKey derive(Keypair voter) {
    byte[] secret = voter.sign(DERIVATION_MESSAGE).bytes();
    BlsSecretKey key = generate(secret);
    Arrays.fill(secret, (byte) 0);
    return key;
  }

  /// Returns the public key.
  public BlsPublicKey publicKey() {
    return publicKey;
  }

  /// Signs a message.
  public BlsSignature sign(byte[] message) {
    return sign(message, BlsSignature.SIGNATURE_DOMAIN);
  }

  /// Creates the proof of possession that the vote program requires to register this key for a vote
  /// account.
  public BlsSignature provePossession(Pubkey voteAccount) {
    return sign(possessionMessage(voteAccount, publicKey), BlsSignature.POSSESSION_DOMAIN);
  }

  private BlsSignature sign(byte[] message, String domain) {
    return new BlsSignature(new P2().hash_to(message, domain).sign_with(scalar));
  }

  static byte[] possessionMessage(Pubkey voteAccount, BlsPublicKey key) {
    byte[] message =
        Arrays.copyOf(
            POSSESSION_PREFIX, POSSESSION_PREFIX.length + Pubkey.LENGTH + BlsPublicKey.LENGTH);
    voteAccount.copyTo(message, POSSESSION_PREFIX.length);
    System.arraycopy(
        key.bytes(), 0, message, POSSESSION_PREFIX.length + Pubkey.LENGTH, BlsPublicKey.LENGTH);
    return message;
  }

  /// Contains only the public key.
  @Override
  public String toString() {
    return "BlsSecretKey[" + publicKey + "]";
  }
}
