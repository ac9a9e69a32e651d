package org.vexor.solana.bls;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;
import supranational.blst.P1;
import supranational.blst.P2;
import supranational.blst.SecretKey;

/// Signs a validator's votes. Safe for all threads; never printed.
public final class BlsSecretKey {
  /// Bytes of a secret key.
  public static final int LENGTH = 32;

  private static final byte[] DERIVATION =
      "bls-key-derive-alpenglow".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] POSSESSION = "ALPENGLOW".getBytes(StandardCharsets.US_ASCII);

  private final SecretKey scalar;
  private final BlsPublicKey publicKey;

  private BlsSecretKey(SecretKey scalar) {
    this.scalar = scalar;
    this.publicKey = new BlsPublicKey(new P1(scalar).to_affine());
  }

  /// The key that follows from secret bytes (KeyGen of the draft, without salt and info).
  ///
  /// @throws IllegalArgumentException when they are fewer than [#LENGTH]
  public static BlsSecretKey generate(byte[] secret) {
    if (secret.length < LENGTH) {
      throw new IllegalArgumentException(
          "a BLS key needs at least " + LENGTH + " bytes of key material, got " + secret.length);
    }
    var scalar = new SecretKey();
    scalar.keygen(secret);
    return new BlsSecretKey(scalar);
  }

  /// The key that belongs to a vote account's authorized voter: no file of its own is needed.
  ///
  /// @throws IllegalStateException when `voter` was destroyed
  public static BlsSecretKey derive(Keypair voter) {
    byte[] secret = voter.sign(DERIVATION).bytes();
    BlsSecretKey key = generate(secret);
    Arrays.fill(secret, (byte) 0);
    return key;
  }

  /// The half that others know.
  public BlsPublicKey publicKey() {
    return publicKey;
  }

  /// Signs a message.
  public BlsSignature sign(byte[] message) {
    return sign(message, BlsSignature.MESSAGES);
  }

  /// Proves to the vote program that this key is the vote account's.
  public BlsSignature provePossession(Pubkey voteAccount) {
    return sign(possessionOf(voteAccount, publicKey), BlsSignature.POSSESSIONS);
  }

  private BlsSignature sign(byte[] message, String domain) {
    return new BlsSignature(new P2().hash_to(message, domain).sign_with(scalar));
  }

  static byte[] possessionOf(Pubkey voteAccount, BlsPublicKey key) {
    byte[] message =
        Arrays.copyOf(POSSESSION, POSSESSION.length + Pubkey.LENGTH + BlsPublicKey.LENGTH);
    voteAccount.copyTo(message, POSSESSION.length);
    System.arraycopy(
        key.bytes(), 0, message, POSSESSION.length + Pubkey.LENGTH, BlsPublicKey.LENGTH);
    return message;
  }

  /// Names the public half only.
  @Override
  public String toString() {
    return "BlsSecretKey[" + publicKey + "]";
  }
}
