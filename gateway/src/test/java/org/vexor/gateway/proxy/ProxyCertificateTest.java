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
import org.vexor.gateway.config.TomlTable;
import org.vexor.runtime.status.ConfigException;

final class ProxyCertificateTest {
  @TempDir private Path directory;
  private Path pki;

  @BeforeEach
  void setUp() {
    pki = directory.resolve("pki");
  }

  private ProxyConfig config(String listen, String more) throws Exception {
    return ProxyConfig.of(
        TomlTable.read(
                Files.writeString(
                    directory.resolve("vexor.toml"),
                    "[proxy]\nlisten = \"" + listen + "\"\n" + more))
            .table("proxy"));
  }

  private ProxyCertificate selfSigned(String listen, String more) throws Exception {
    return ProxyCertificate.open(config(listen, "self_signed = \"" + pki + "\"\n" + more));
  }

  @Test
  void keepsTheCaWhenTheListenAddressChanges() throws Exception {
    String first = selfSigned("127.0.0.1:1", "").toString();
    String authority = Files.readString(pki.resolve("ca.pem"));
    ProxyCertificate second =
        selfSigned("192.0.2.7:1", "names = [\"198.51.100.7\", \"proxy.example\"]\n");
    assertTrue(first.startsWith("for localhost, 127.0.0.1 until"), first);
    String message = second.toString();
    for (String name :
        new String[] {"localhost", "proxy.example", "127.0.0.1", "192.0.2.7", "198.51.100.7"}) {
      assertTrue(message.contains(name), message);
    }
    assertEquals(Optional.empty(), second.problem());
    assertEquals(authority, Files.readString(pki.resolve("ca.pem")));
    assertEquals(message, selfSigned("127.0.0.1:1", "").toString(), "good for both");
  }

  @Test
  void anInterruptedRenewalIsCompletedWithTheSameAuthority() throws Exception {
    ProxyCertificate _ = selfSigned("127.0.0.1:1", "");
    String authority = Files.readString(pki.resolve("ca.pem"));
    String oldCertificate = Files.readString(pki.resolve("cert.pem"));
    ProxyCertificate _ = selfSigned("192.0.2.7:1", "");
    Files.writeString(pki.resolve("cert.pem"), oldCertificate);
    assertEquals(Optional.empty(), selfSigned("192.0.2.7:1", "").problem());
    Files.delete(pki.resolve("cert.pem"));
    assertEquals(Optional.empty(), selfSigned("192.0.2.7:1", "").problem());
    assertEquals(authority, Files.readString(pki.resolve("ca.pem")));
  }

  /// Directories written by older releases have no CA key.
  @Test
  void reportsUncoveredAddressesWhenTheCaKeyIsMissing() throws Exception {
    ProxyCertificate _ = selfSigned("127.0.0.1:1", "");
    Files.delete(pki.resolve("ca-key.pem"));
    assertEquals(Optional.empty(), selfSigned("127.0.0.1:1", "").problem());
    String message = selfSigned("192.0.2.7:1", "").problem().orElseThrow();
    assertTrue(message.contains("192.0.2.7") && message.contains("--self-signed"), message);
  }

  @Test
  void reloadsOnceCertificateAndKeyAreBothReplaced() throws Exception {
    ProxyCertificate _ = selfSigned("127.0.0.1:1", "");
    ProxyCertificate certificate =
        ProxyCertificate.open(
            config(
                "127.0.0.1:1",
                "cert = \"%s/cert.pem\"\nkey = \"%s/key.pem\"\n".formatted(pki, pki)));
    var before = certificate.identity().certificates();
    assertEquals(Optional.empty(), certificate.poll());

    Path old = pki;
    pki = directory.resolve("next");
    ProxyCertificate _ = selfSigned("127.0.0.1:1", "");
    replace(old, "cert.pem");
    assertEquals(Optional.empty(), certificate.poll(), "not settled yet");
    replace(old, "key.pem");
    assertEquals(Optional.empty(), certificate.poll(), "not settled yet");
    String message = certificate.poll().orElseThrow();
    assertTrue(message.startsWith("certificate reloaded"), message);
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
  void requiresACertificate() throws Exception {
    ProxyConfig none = config("127.0.0.1:1", "");
    String message =
        String.valueOf(
            assertThrows(ConfigException.class, () -> ProxyCertificate.open(none)).getMessage());
    assertTrue(message.contains("--self-signed"), message);
  }
}
