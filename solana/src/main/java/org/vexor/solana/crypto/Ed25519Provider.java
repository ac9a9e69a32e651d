package org.vexor.solana.crypto;

import com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.PublicKey;
import java.security.Security;
import java.security.Signature;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.HexFormat;

/// Selects the JCA provider for Ed25519: Corretto's if its native library loads, otherwise the
/// JDK's. No provider is installed globally.
final class Ed25519Provider {
  static final String ALGORITHM = "Ed25519";
  static final int KEY_LENGTH = 32;

  // The DER prefixes of a 32-byte key (RFC 8410).
  private static final byte[] PUBLIC_PREFIX = HexFormat.of().parseHex("302a300506032b6570032100");
  private static final byte[] PRIVATE_PREFIX =
      HexFormat.of().parseHex("302e020100300506032b657004220420");

  private static final Ed25519Provider JDK =
      new Ed25519Provider(Security.getProvider("SunEC"), "native provider not requested");

  /// A lazy holder, since loading the native provider takes as long as hundreds of signatures.
  private static final class Best {
    private static final Ed25519Provider INSTANCE = findBest();
  }

  private final Provider provider;
  private final String name;

  private Ed25519Provider(Provider provider, String detail) {
    this.provider = provider;
    this.name = provider.getName() + " " + provider.getVersionStr() + " (" + detail + ")";
  }

  /// Returns the fastest available provider.
  static Ed25519Provider best() {
    return Best.INSTANCE;
  }

  /// Returns the JDK's provider, which is always available.
  static Ed25519Provider jdk() {
    return JDK;
  }

  /// Returns the provider's name, version and selection reason, for display.
  String name() {
    return name;
  }

  private static Ed25519Provider findBest() {
    Throwable loadError;
    try {
      AmazonCorrettoCryptoProvider corretto = AmazonCorrettoCryptoProvider.INSTANCE;
      loadError = corretto.getLoadingError();
      if (loadError == null) {
        return new Ed25519Provider(corretto, corretto.getAwsLcVersionStr());
      }
    } catch (LinkageError e) {
      loadError = e;
    }
    System.getLogger(Ed25519.class.getName())
        .log(
            System.Logger.Level.WARNING,
            ("Ed25519 signatures use the JDK's much slower code, because Corretto's native library did not load: %s."
                    + " Use software.amazon.cryptools:AmazonCorrettoCryptoProvider with the classifier linux-%s,"
                    + " on Linux with glibc and a java.io.tmpdir that is writable and not mounted noexec")
                .formatted(
                    loadError,
                    "aarch64".equals(System.getProperty("os.arch")) ? "aarch_64" : "x86_64"));
    return new Ed25519Provider(
        JDK.provider, "slow: the native provider is unavailable, " + loadError);
  }

  /// Returns a new, uninitialized signature engine.
  Signature signature() {
    try {
      return Signature.getInstance(ALGORITHM, provider);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("provider " + name + " does not support " + ALGORITHM, e);
    }
  }

  /// Decodes the 32-byte public key at `offset`.
  ///
  /// @throws InvalidKeyException if it is invalid; some invalid points are detected only on use
  static PublicKey publicKey(byte[] source, int offset) throws InvalidKeyException {
    try {
      return keyFactory()
          .generatePublic(new X509EncodedKeySpec(prefixed(PUBLIC_PREFIX, source, offset)));
    } catch (InvalidKeySpecException e) {
      throw new InvalidKeyException(e);
    }
  }

  /// Returns the private key for a 32-byte seed.
  static PrivateKey privateKey(byte[] seed) {
    try {
      return keyFactory()
          .generatePrivate(new PKCS8EncodedKeySpec(prefixed(PRIVATE_PREFIX, seed, 0)));
    } catch (InvalidKeySpecException e) {
      throw new IllegalStateException("cannot derive an Ed25519 key from the seed", e);
    }
  }

  private static KeyFactory keyFactory() {
    try {
      return KeyFactory.getInstance(ALGORITHM, JDK.provider);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(
          "provider " + JDK.name + " does not support " + ALGORITHM + " keys", e);
    }
  }

  private static byte[] prefixed(byte[] prefix, byte[] source, int offset) {
    byte[] encoded = new byte[prefix.length + KEY_LENGTH];
    System.arraycopy(prefix, 0, encoded, 0, prefix.length);
    System.arraycopy(source, offset, encoded, prefix.length, KEY_LENGTH);
    return encoded;
  }
}
