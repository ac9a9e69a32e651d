package org.vexor.quic.tls;

import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;

/// Reads certificates and private keys from PEM files (RFC 7468), which may hold both. Netty's own
/// reader refuses Ed25519 keys.
final class PemFiles {
  /// OpenSSL knows three labels for it.
  private static final List<String> CERTIFICATES =
      List.of("CERTIFICATE", "X509 CERTIFICATE", "TRUSTED CERTIFICATE");

  private PemFiles() {}

  /// All certificates of a file, in its order.
  ///
  /// @throws IllegalArgumentException when it has none, or a damaged one
  static List<X509Certificate> certificates(Path file) {
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      byte[] content = PemSection.bytes(file);
      List<PemSection> sections = PemSection.parse(content);
      var certificates = new ArrayList<X509Certificate>();
      for (PemSection each : sections) {
        if (CERTIFICATES.contains(each.label())) {
          certificates.add(certificate(factory, each));
        }
      }
      if (certificates.isEmpty() && sections.stream().allMatch(PemFiles::isBundle)) {
        // PKCS#7, or DER as it is.
        factory.generateCertificates(new ByteArrayInputStream(content)).stream()
            .map(X509Certificate.class::cast)
            .forEach(certificates::add);
      }
      if (certificates.isEmpty()) {
        throw new IllegalArgumentException(file + " contains no PEM certificate");
      }
      return List.copyOf(certificates);
    } catch (CertificateException e) {
      throw new IllegalArgumentException(file + " contains a malformed certificate", e);
    }
  }

  private static X509Certificate certificate(CertificateFactory factory, PemSection section)
      throws CertificateException {
    try {
      return (X509Certificate)
          factory.generateCertificate(new ByteArrayInputStream(section.content()));
    } catch (IllegalArgumentException e) {
      throw new CertificateException(e);
    }
  }

  private static boolean isBundle(PemSection section) {
    return section.label().equals("PKCS7");
  }

  /// The private key of a file: Ed25519, EC or RSA, in PKCS#8, PKCS#1 or SEC 1, not encrypted.
  ///
  /// @throws IllegalArgumentException when it has none, or another; the message says how to convert
  ///   it
  static PrivateKey privateKey(Path file) {
    List<PemSection> sections = PemSection.parse(PemSection.bytes(file));
    try {
      return PrivateKeys.first(sections)
          .orElseThrow(
              () ->
                  new IllegalArgumentException(
                      sections.isEmpty() ? "not a PEM file" : "no private key found"));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          file + ": " + e.getMessage() + "; to convert it: openssl pkey -in " + file, e);
    }
  }
}
