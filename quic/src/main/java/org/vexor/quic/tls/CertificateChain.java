package org.vexor.quic.tls;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Orders certificates as TLS expects: the leaf first, each followed by its issuer (RFC 8446
/// §4.4.2).
final class CertificateChain {
  private static final byte[] TEST_MESSAGE =
      "which of these is it?".getBytes(StandardCharsets.US_ASCII);

  private CertificateChain() {}

  /// Returns the ordered chain, or empty if the key matches no certificate.
  ///
  /// @param key the private key of the leaf certificate
  /// @param certificates the certificates in any order; those that are not part of the chain are
  ///   appended to the result
  static Optional<List<X509Certificate>> of(PrivateKey key, List<X509Certificate> certificates) {
    Optional<X509Certificate> leaf =
        certificates.stream().filter(certificate -> matches(key, certificate)).findFirst();
    if (leaf.isEmpty()) {
      return Optional.empty();
    }
    var remaining = new ArrayList<>(certificates);
    var chain = new ArrayList<X509Certificate>();
    for (Optional<X509Certificate> next = leaf; next.isPresent(); next = issuer(chain, remaining)) {
      chain.add(next.get());
      boolean _ = remaining.remove(next.get());
    }
    chain.addAll(remaining);
    return Optional.of(chain);
  }

  private static Optional<X509Certificate> issuer(
      List<X509Certificate> chain, List<X509Certificate> remaining) {
    var issuerName = chain.getLast().getIssuerX500Principal();
    return remaining.stream()
        .filter(certificate -> certificate.getSubjectX500Principal().equals(issuerName))
        .findFirst();
  }

  /// Returns whether `key` belongs to the certificate, by signing and verifying a test message.
  private static boolean matches(PrivateKey key, X509Certificate certificate) {
    String algorithm =
        switch (key.getAlgorithm()) {
          case "RSA" -> "SHA256withRSA";
          case "EC" -> "SHA256withECDSA";
          default -> key.getAlgorithm();
        };
    try {
      Signature signature = Signature.getInstance(algorithm);
      signature.initSign(key);
      signature.update(TEST_MESSAGE);
      byte[] signatureBytes = signature.sign();
      signature.initVerify(certificate.getPublicKey());
      signature.update(TEST_MESSAGE);
      return signature.verify(signatureBytes);
    } catch (GeneralSecurityException _) {
      return false; // The certificate has another type of key.
    }
  }
}
