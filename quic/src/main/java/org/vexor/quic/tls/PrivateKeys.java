package org.vexor.quic.tls;

import static org.vexor.quic.tls.Der.value;

import java.nio.ByteBuffer;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;
import java.util.Optional;

/// Decodes private keys in the common formats:
///
/// - PKCS#8, which certbot and OpenSSL 3 write
/// - PKCS#1 for RSA and SEC 1 for EC, which acme.sh, lego, Caddy, step and older versions of
///   OpenSSL write
///
/// The JDK reads only PKCS#8, so keys in the other formats are first wrapped in a PKCS#8 structure.
final class PrivateKeys {
  private static final List<String> ALGORITHMS = List.of("Ed25519", "EC", "RSA");
  private static final String PKCS8_LABEL = "PRIVATE KEY";
  private static final String PKCS1_LABEL = "RSA PRIVATE KEY";
  private static final String SEC1_LABEL = "EC PRIVATE KEY";

  private static final byte[] VERSION_0 = {Der.INTEGER, 1, 0};
  private static final byte[] DER_NULL = {5, 0};

  /// The object identifier rsaEncryption (RFC 8017 appendix A.1).
  private static final byte[] RSA_OID =
      Der.oid(0x2a, 0x86, 0x48, 0x86, 0xf7, 0x0d, 0x01, 0x01, 0x01);

  /// The object identifier id-ecPublicKey (RFC 5480 §2.1.1).
  private static final byte[] EC_OID = Der.oid(0x2a, 0x86, 0x48, 0xce, 0x3d, 0x02, 0x01);

  private PrivateKeys() {}

  /// Returns the first private key in the PEM sections, if any.
  ///
  /// @throws IllegalArgumentException if that key is encrypted, malformed or unsupported; the
  ///   message never contains the key
  static Optional<PrivateKey> first(List<PemSection> sections) {
    for (PemSection each : sections) {
      // The labels of all private key formats end with the PKCS#8 label, "PRIVATE KEY".
      if (each.label().endsWith(PKCS8_LABEL)) {
        if (each.encrypted()) {
          throw new IllegalArgumentException("the private key is encrypted");
        }
        return Optional.of(decode(toPkcs8(each)));
      }
    }
    return Optional.empty();
  }

  private static byte[] toPkcs8(PemSection section) {
    return switch (section.label()) {
      case PKCS8_LABEL -> section.content();
      case PKCS1_LABEL -> wrap(value(Der.SEQUENCE, RSA_OID, DER_NULL), section.content());
      case SEC1_LABEL ->
          wrap(value(Der.SEQUENCE, EC_OID, curve(section.content())), section.content());
      default ->
          throw new IllegalArgumentException("unsupported key format '" + section.label() + "'");
    };
  }

  private static byte[] wrap(byte[] algorithm, byte[] key) {
    return value(Der.SEQUENCE, VERSION_0, algorithm, value(Der.OCTET_STRING, key));
  }

  /// Extracts the curve's identifier from an ECPrivateKey (RFC 5915 §3), where it follows the
  /// version and the key.
  private static byte[] curve(byte[] encoded) {
    ByteBuffer fields = Der.read(ByteBuffer.wrap(encoded), Der.SEQUENCE);
    ByteBuffer _ = Der.read(fields, Der.INTEGER);
    ByteBuffer _ = Der.read(fields, Der.OCTET_STRING);
    ByteBuffer parameters = Der.read(fields, Der.CONTEXT_0);
    byte[] curve = new byte[parameters.remaining()];
    parameters.get(curve);
    return curve;
  }

  private static PrivateKey decode(byte[] encoded) {
    InvalidKeySpecException lastFailure = null;
    for (String keyAlgorithm : ALGORITHMS) {
      try {
        return KeyFactory.getInstance(keyAlgorithm)
            .generatePrivate(new PKCS8EncodedKeySpec(encoded));
      } catch (InvalidKeySpecException e) {
        lastFailure = e;
      } catch (NoSuchAlgorithmException e) {
        throw new AssertionError(keyAlgorithm + " keys are not available in this JDK", e);
      }
    }
    throw new IllegalArgumentException(
        "malformed or unsupported private key; supported types: " + ALGORITHMS, lastFailure);
  }
}
