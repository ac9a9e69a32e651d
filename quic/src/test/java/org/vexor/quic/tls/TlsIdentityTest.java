package org.vexor.quic.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.net.InetAddress;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests keys and certificates in the formats that common tools write.
final class TlsIdentityTest {
  @TempDir private Path directory;

  private static Path resource(String name) {
    try {
      return Path.of(TlsIdentityTest.class.getResource(name).toURI());
    } catch (URISyntaxException e) {
      throw new AssertionError(e);
    }
  }

  private static String loadErrorMessage(Path certificates, Path key) {
    return String.valueOf(
        assertThrows(IllegalArgumentException.class, () -> TlsIdentity.fromPem(certificates, key))
            .getMessage());
  }

  /// The file contains EC parameters and a key as OpenSSL writes them, then the intermediate CA
  /// certificate, and then the leaf certificate.
  @Test
  void readsKeyAndUnorderedChainFromOneFile() {
    Path file = resource("one-file.pem");
    TlsIdentity identity = TlsIdentity.fromPem(file, file);
    List<String> subjects =
        identity.certificates().stream()
            .map(X509Certificate::getSubjectX500Principal)
            .map(Object::toString)
            .toList();
    assertEquals(List.of("CN=test leaf", "CN=test int"), subjects);
    assertEquals(Set.of("node.example"), identity.names().names());
    assertEquals(Set.of(InetAddress.ofLiteral("127.0.0.1")), identity.names().addresses());
  }

  @Test
  void readsPkcs1AndPkcs8Alike() {
    assertEquals(
        TlsIdentity.fromPem(resource("rsa.pem"), resource("rsa.key")).privateKey(),
        TlsIdentity.fromPem(resource("rsa.pem"), resource("rsa-pkcs1.key")).privateKey());
  }

  @Test
  void readsUtf16WithCrlf() throws Exception {
    String text = Files.readString(resource("one-file.pem")).replace("\n", "\r\n");
    Path file =
        Files.write(
            directory.resolve("wide"), ("\ufeff" + text).getBytes(StandardCharsets.UTF_16LE));
    assertEquals(2, TlsIdentity.fromPem(file, file).certificates().size());
  }

  @Test
  void explainsMismatchedFiles() {
    String message = loadErrorMessage(resource("ec.pem"), resource("ed25519.key"));
    assertTrue(message.contains("does not match any certificate"), message);
    message = loadErrorMessage(resource("ec.pem"), resource("encrypted.key"));
    assertTrue(message.contains("encrypted") && message.contains("openssl pkey -in"), message);
    message = loadErrorMessage(resource("ec.pem"), resource("ec.pem"));
    assertTrue(message.contains("no private key"), message);
    message = loadErrorMessage(resource("ec.key"), resource("ec.key"));
    assertTrue(message.contains("contains no PEM certificate"), message);
  }

  @Test
  void rotationNeverMixesKeyAndChain() {
    TlsIdentity first = TlsIdentity.solanaEphemeral(new SecureRandom());
    TlsIdentity second = TlsIdentity.solanaEphemeral(new SecureRandom());
    var rotated = new AtomicBoolean();
    var keyManager =
        new SingleIdentityKeyManager(
            TlsIdentity.delegatingTo(() -> rotated.get() ? second : first));
    String aliasBeforeRotation = keyManager.chooseEngineServerAlias("any", null, null);
    rotated.set(true);
    assertSame(first.privateKey(), keyManager.getPrivateKey(aliasBeforeRotation));
    assertEquals(
        first.certificates().getFirst(), keyManager.getCertificateChain(aliasBeforeRotation)[0]);
    String aliasAfterRotation = keyManager.chooseEngineServerAlias("any", null, null);
    assertSame(second.privateKey(), keyManager.getPrivateKey(aliasAfterRotation));
  }

  @FuzzTest
  void anyBytesAreReadOrRefused(byte[] bytes) throws Exception {
    Path file = Files.write(directory.resolve("any"), bytes);
    try {
      List<PemSection> _ = PemSection.parse(PemSection.readFile(file));
      TlsIdentity _ = TlsIdentity.fromPem(file, file);
    } catch (IllegalArgumentException _) {
      // Invalid input may cause this exception, but no other.
    }
  }
}
