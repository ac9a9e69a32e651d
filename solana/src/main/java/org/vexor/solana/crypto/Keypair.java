package org.vexor.solana.crypto;

import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.util.Arrays;
import javax.security.auth.Destroyable;
import org.apiguardian.api.API;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;

/// An Ed25519 keypair: a 32-byte seed and its public key. Thread-safe.
///
/// The seed never appears in `toString` or in messages. [#destroy] overwrites it, but not the
/// copies in signers and private keys created earlier.
@API(status = API.Status.STABLE)
public final class Keypair implements Destroyable {
  /// The seed length in bytes.
  public static final int SEED_LENGTH = Ed25519Provider.KEY_LENGTH;

  private final byte[] seed;
  private final Pubkey publicKey;
  private boolean destroyed;

  private Keypair(byte[] seed, Pubkey publicKey) {
    this.seed = seed;
    this.publicKey = publicKey;
  }

  /// Creates the keypair for a seed, which is copied.
  ///
  /// @throws IllegalArgumentException if its length is not [#SEED_LENGTH]
  public static Keypair fromSeed(byte[] seed) {
    if (seed.length != SEED_LENGTH) {
      throw new IllegalArgumentException(
          "a seed must have " + SEED_LENGTH + " bytes, got " + seed.length);
    }
    byte[] copy = seed.clone();
    return new Keypair(copy, derive(copy));
  }

  /// Generates a keypair from `SecureRandom`.
  public static Keypair generate() {
    byte[] seed = new byte[SEED_LENGTH];
    new SecureRandom().nextBytes(seed);
    Keypair keypair = fromSeed(seed);
    Arrays.fill(seed, (byte) 0);
    return keypair;
  }

  /// Computes the public key. The JDK does that only while generating a pair, so the seed is
  /// supplied as its random source.
  private static Pubkey derive(byte[] seed) {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance(Ed25519Provider.ALGORITHM, "SunEC");
      generator.initialize(255, new SeedAsRandom(seed));
      byte[] encoded = generator.generateKeyPair().getPublic().getEncoded();
      return Pubkey.of(encoded, encoded.length - Pubkey.LENGTH);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("Ed25519 is not available in this JDK", e);
    }
  }

  /// The public key.
  public Pubkey publicKey() {
    return publicKey;
  }

  /// Signs `message`. For frequent signing, reuse an [Ed25519Signer].
  ///
  /// @throws IllegalStateException if the keypair was destroyed
  public Signature sign(byte[] message) {
    // Uses the JDK's signer: loading the faster library takes as long as hundreds of signatures.
    return Ed25519Signer.ofJdk(this).sign(message);
  }

  /// The private key as a JCA key, for TLS.
  ///
  /// @throws IllegalStateException if the keypair was destroyed
  public synchronized PrivateKey privateKey() {
    requireNotDestroyed();
    return Ed25519Provider.privateKey(seed);
  }

  /// The 64 bytes of a keypair file: the seed, then the public key.
  synchronized byte[] secretBytes() {
    requireNotDestroyed();
    byte[] bytes = Arrays.copyOf(seed, SEED_LENGTH + Pubkey.LENGTH);
    publicKey.copyTo(bytes, SEED_LENGTH);
    return bytes;
  }

  private void requireNotDestroyed() {
    if (destroyed) {
      throw new IllegalStateException("the key of " + publicKey + " was destroyed");
    }
  }

  @Override
  public synchronized void destroy() {
    Arrays.fill(seed, (byte) 0);
    destroyed = true;
  }

  @Override
  public synchronized boolean isDestroyed() {
    return destroyed;
  }

  /// Contains only the public key.
  @Override
  public String toString() {
    return "Keypair[" + publicKey + "]";
  }

  private static final class SeedAsRandom extends SecureRandom {
    private final transient byte[] seed;

    private SeedAsRandom(byte[] seed) {
      this.seed = seed;
    }

    @Override
    public void nextBytes(byte[] bytes) {
      if (bytes.length != seed.length) {
        throw new IllegalStateException(
            "the JDK requested " + bytes.length + " random bytes for a seed of " + seed.length);
      }
      System.arraycopy(seed, 0, bytes, 0, bytes.length);
    }
  }
}
