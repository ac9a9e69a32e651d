package org.vexor.quic.tls;

import static org.vexor.quic.tls.Der.text;
import static org.vexor.quic.tls.Der.value;

import java.net.InetAddress;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.Collection;

/// Encodes the X.509 extensions (RFC 5280 §4.2) that strict TLS clients require. Such clients
/// include Apple's operating systems, OpenSSL with `-x509_strict`, and Python 3.13 and later, which
/// enables that mode.
final class CertificateExtension {
  private static final byte[] SUBJECT_KEY_IDENTIFIER = Der.oid(0x55, 0x1d, 0x0e);
  private static final byte[] AUTHORITY_KEY_IDENTIFIER = Der.oid(0x55, 0x1d, 0x23);
  private static final byte[] KEY_USAGE = Der.oid(0x55, 0x1d, 0x0f);
  private static final byte[] EXTENDED_KEY_USAGE = Der.oid(0x55, 0x1d, 0x25);
  private static final byte[] ALTERNATIVE_NAMES = Der.oid(0x55, 0x1d, 0x11);
  private static final byte[] BASIC_CONSTRAINTS = Der.oid(0x55, 0x1d, 0x13);
  private static final byte[] SERVER_AUTH = Der.oid(0x2b, 0x06, 0x01, 0x05, 0x05, 0x07, 0x03, 0x01);
  private static final byte[] TRUE = {Der.BOOLEAN, 1, (byte) 0xff};

  /// The key usage of a CA, keyCertSign and cRLSign (RFC 5280 §4.2.1.3). As in every DER bit
  /// string, the first byte is the number of unused bits.
  private static final byte[] CA_KEY_USAGE = {1, 0x06};

  /// The key usage of a server, digitalSignature.
  private static final byte[] SERVER_KEY_USAGE = {7, (byte) 0x80};

  /// The size of the elliptic curve point, which is the public key itself, at the end of a P-256
  /// SubjectPublicKeyInfo.
  private static final int POINT_BYTES = 65;

  private CertificateExtension() {}

  /// Returns the extensions of a CA certificate.
  static byte[][] ofAuthority(PublicKey subjectKey) {
    return new byte[][] {
      critical(BASIC_CONSTRAINTS, value(Der.SEQUENCE, TRUE)),
      critical(KEY_USAGE, value(Der.BIT_STRING, CA_KEY_USAGE)),
      nonCritical(SUBJECT_KEY_IDENTIFIER, value(Der.OCTET_STRING, keyIdentifier(subjectKey)))
    };
  }

  /// Returns the extensions of a server certificate.
  static byte[][] ofServer(
      PublicKey subjectKey,
      PublicKey authorityKey,
      Collection<String> names,
      Collection<InetAddress> addresses) {
    var alternativeNames = new ArrayList<byte[]>();
    names.forEach(name -> alternativeNames.add(text(Der.CONTEXT_2_PRIMITIVE, name)));
    addresses.forEach(
        each -> alternativeNames.add(value(Der.CONTEXT_7_PRIMITIVE, each.getAddress())));
    return new byte[][] {
      critical(KEY_USAGE, value(Der.BIT_STRING, SERVER_KEY_USAGE)),
      nonCritical(EXTENDED_KEY_USAGE, value(Der.SEQUENCE, SERVER_AUTH)),
      nonCritical(ALTERNATIVE_NAMES, value(Der.SEQUENCE, alternativeNames.toArray(byte[][]::new))),
      nonCritical(SUBJECT_KEY_IDENTIFIER, value(Der.OCTET_STRING, keyIdentifier(subjectKey))),
      nonCritical(
          AUTHORITY_KEY_IDENTIFIER,
          value(Der.SEQUENCE, value(Der.CONTEXT_0_PRIMITIVE, keyIdentifier(authorityKey))))
    };
  }

  /// Derives a key identifier as the SHA-1 hash of the public key (RFC 5280 §4.2.1.2, method 1).
  private static byte[] keyIdentifier(PublicKey key) {
    byte[] encoded = key.getEncoded();
    try {
      MessageDigest sha1 = MessageDigest.getInstance("SHA-1");
      sha1.update(encoded, encoded.length - POINT_BYTES, POINT_BYTES);
      return sha1.digest();
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("SHA-1 is not available in this JDK", e);
    }
  }

  private static byte[] critical(byte[] oid, byte[] content) {
    return value(Der.SEQUENCE, oid, TRUE, value(Der.OCTET_STRING, content));
  }

  private static byte[] nonCritical(byte[] oid, byte[] content) {
    return value(Der.SEQUENCE, oid, value(Der.OCTET_STRING, content));
  }
}
