package org.vexor.quic.tls;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.security.SecureRandom;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Optional;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

/// Tests the dummy X.509 certificate that carries a Solana node's identity key.
final class SolanaCertificateTest {
  /// The certificate that the Agave validator generates has 249 bytes.
  @Property(tries = 100)
  void matchesAgaveSizeAndContainsTheKey(@ForAll @Size(32) byte[] key) {
    byte[] encoded = SolanaCertificate.encode(key);
    assertEquals(249, encoded.length);
    X509Certificate certificate = SolanaCertificate.of(key);
    assertEquals(Optional.of(Ed25519Key.of(key)), Ed25519Key.of(certificate));
    assertEquals("CN=Solana node", certificate.getIssuerX500Principal().getName());
    byte[] signature = new byte[64];
    Arrays.fill(signature, (byte) 0xff);
    assertArrayEquals(signature, certificate.getSignature());
  }

  @Test
  void hasAnInvalidSignature() {
    X509Certificate certificate =
        TlsIdentity.solanaEphemeral(new SecureRandom()).certificates().getFirst();
    assertThrows(SignatureException.class, () -> certificate.verify(certificate.getPublicKey()));
  }
}
