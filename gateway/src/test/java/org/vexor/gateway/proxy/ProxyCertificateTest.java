package org.vexor.gateway.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.runtime.status.ConfigException;

final class ProxyCertificateTest {
  @TempDir private Path folder;
  private Path pki;

  @BeforeEach
  void nameFolder() {
    pki = folder.resolve("pki");
  }

  private ProxyConfig config(String listen, String more) throws Exception {
    return ProxyConfig.read(
        Files.writeString(
            folder.resolve("vexor.toml"), "[proxy]\nlisten = \"" + listen + "\"\n" + more));
  }

  private ProxyCertificate own(String listen, String more) throws Exception {
    return ProxyCertificate.open(config(listen, "self_signed = \"" + pki + "\"\n" + more));
  }

  @Test
  void aFolderUsedElsewhereKeepsItsAuthority() throws Exception {
    String first = own("127.0.0.1:1", "").toString();
    String authority = Files.readString(pki.resolve("ca.pem"));
    ProxyCertificate second = own("192.0.2.7:1", "names = [\"198.51.100.7\", \"proxy.example\"]\n");
    assertTrue(first.startsWith("for localhost, 127.0.0.1 until"), first);
    String told = second.toString();
    for (String name :
        new String[] {"localhost", "proxy.example", "127.0.0.1", "192.0.2.7", "198.51.100.7"}) {
      assertTrue(told.contains(name), told);
    }
    assertEquals(Optional.empty(), second.problem());
    assertEquals(authority, Files.readString(pki.resolve("ca.pem")));
    assertEquals(told, own("127.0.0.1:1", "").toString(), "good for both");
  }

  @Test
  void anInterruptedRenewalIsCompletedWithTheSameAuthority() throws Exception {
    ProxyCertificate _ = own("127.0.0.1:1", "");
    String authority = Files.readString(pki.resolve("ca.pem"));
    String oldCertificate = Files.readString(pki.resolve("cert.pem"));
    ProxyCertificate _ = own("192.0.2.7:1", "");
    Files.writeString(pki.resolve("cert.pem"), oldCertificate);
    assertEquals(Optional.empty(), own("192.0.2.7:1", "").problem());
    Files.delete(pki.resolve("cert.pem"));
    assertEquals(Optional.empty(), own("192.0.2.7:1", "").problem());
    assertEquals(authority, Files.readString(pki.resolve("ca.pem")));
  }

  /// Directories written by older releases have no CA key.
  @Test
  void aFolderWithoutItsAuthoritysKeySaysWhoIsLockedOut() throws Exception {
    ProxyCertificate _ = own("127.0.0.1:1", "");
    Files.delete(pki.resolve("ca-key.pem"));
    assertEquals(Optional.empty(), own("127.0.0.1:1", "").problem());
    String told = own("192.0.2.7:1", "").problem().orElseThrow();
    assertTrue(told.contains("192.0.2.7") && told.contains("--self-signed"), told);
  }

  @Test
  void renewedFilesAreShownWhenBothAreThere() throws Exception {
    ProxyCertificate _ = own("127.0.0.1:1", "");
    ProxyCertificate certificate =
        ProxyCertificate.open(
            config(
                "127.0.0.1:1",
                "cert = \"%s/cert.pem\"\nkey = \"%s/key.pem\"\n".formatted(pki, pki)));
    var before = certificate.identity().certificates();
    assertEquals(Optional.empty(), certificate.poll());

    Path old = pki;
    pki = folder.resolve("next");
    ProxyCertificate _ = own("127.0.0.1:1", "");
    replace(old, "cert.pem");
    assertEquals(Optional.empty(), certificate.poll(), "not settled yet");
    replace(old, "key.pem");
    assertEquals(Optional.empty(), certificate.poll(), "not settled yet");
    String told = certificate.poll().orElseThrow();
    assertTrue(told.startsWith("certificate reloaded"), told);
    assertNotEquals(before, certificate.identity().certificates());

    Files.writeString(old.resolve("key.pem"), "nothing");
    Optional<String> _ = certificate.poll();
    assertTrue(certificate.poll().orElseThrow().contains("keeping the previous one"));
  }

  private void replace(Path old, String name) throws Exception {
    Path _ = Files.copy(pki.resolve(name), old.resolve(name), StandardCopyOption.REPLACE_EXISTING);
    Path _ =
        Files.setLastModifiedTime(old.resolve(name), FileTime.from(Instant.now().plusSeconds(9)));
  }

  @Test
  void withoutOneNothingStarts() throws Exception {
    ProxyConfig none = config("127.0.0.1:1", "");
    String told =
        String.valueOf(
            assertThrows(ConfigException.class, () -> ProxyCertificate.open(none)).getMessage());
    assertTrue(told.contains("--self-signed"), told);
  }
}
