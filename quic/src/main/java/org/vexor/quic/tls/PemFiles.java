package org.vexor.quic.tls;

import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;

/// Reads certificates and private keys from PEM files (RFC 7468); one file may hold both. Netty's
/// own reader is not used because it refuses Ed25519 keys.
final class PemFiles {
  /// The three labels that OpenSSL accepts for a certificate.
  private static final List<String> CERTIFICATE_LABELS =
      List.of("CERTIFICATE", "X509 CERTIFICATE", "TRUSTED CERTIFICATE");

  private PemFiles() {}

  /// Returns all certificates of a file, in order.
  ///
  /// @throws IllegalArgumentException if the file contains no certificate, or a malformed one
  static List<X509Certificate> certificates(Path file) {
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      byte[] content = PemSection.readFile(file);
      List<PemSection> sections = PemSection.parse(content);
      var certificates = new ArrayList<X509Certificate>();
      for (PemSection each : sections) {
        if (CERTIFICATE_LABELS.contains(each.label())) {
          certificates.add(certificate(factory, each));
        }
      }
      if (certificates.isEmpty() && sections.stream().allMatch(PemFiles::isPkcs7)) {
        // The file has no PEM blocks other than PKCS#7, so let the JDK try to read it as PKCS#7 or
        // plain DER.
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

  private static boolean isPkcs7(PemSection section) {
    return section.label().equals("PKCS7");
  }

  /// Returns the first private key of a file. The key must be unencrypted, of type Ed25519, EC or
  /// RSA, and in PKCS#8, PKCS#1 or SEC 1 format.
  ///
  /// @throws IllegalArgumentException if the file has no such key; the message says how to convert
  ///   it
  static PrivateKey privateKey(Path file) {
    List<PemSection> sections = PemSection.parse(PemSection.readFile(file));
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
