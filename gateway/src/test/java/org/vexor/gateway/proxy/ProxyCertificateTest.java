package org.vexor.gateway.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.masque.proxy.tunnel.AccessLog;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.status.NodeLog;
import org.vexor.testkit.Await;

final class ProxyCertificateTest {
  @TempDir private Path directory;
  private Path pki;

  @BeforeEach
  void setUp() {
    pki = directory.resolve("pki");
  }

  private ProxyConfig config(String listen, String more) throws Exception {
    return ProxyConfigs.read(
        Files.writeString(
            directory.resolve("vexor.toml"), "[proxy]\nlisten = \"" + listen + "\"\n" + more));
  }

  private ProxyCertificate selfSigned(String listen, String more) throws Exception {
    return ProxyCertificate.open(config(listen, "self_signed = \"" + pki + "\"\n" + more));
  }

  /// Returns what one poll logs.
  private static Optional<String> logged(Consumer<NodeLog> poll) {
    var text = new StringWriter();
    poll.accept(NodeLog.to(new PrintWriter(text)));
    return Optional.of(text.toString().strip()).filter(line -> !line.isEmpty());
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

  @Test
  void validationReportsAFileThatWouldBeReplaced() throws Exception {
    ProxyConfig config = config("127.0.0.1:1", "self_signed = \"" + pki + "\"\n");
    var _ = ProxySetup.validate(config);
    assertFalse(Files.exists(pki));
    Path key = Files.writeString(Files.createDirectory(pki).resolve("key.pem"), "the user's");
    String message =
        String.valueOf(
            assertThrows(ConfigException.class, () -> ProxySetup.validate(config)).getMessage());
    assertTrue(message.contains(key + ": "), message);
    assertThrows(ConfigException.class, () -> ProxyCertificate.open(config));
    assertEquals("the user's", Files.readString(key));
  }

  /// The CA's key is not watched, so its repair is as invisible as a change of permissions.
  @Test
  void retriesAFailedReloadAndWarnsOnce() throws Exception {
    ProxyCertificate certificate = selfSigned("127.0.0.1:1", "");
    assertEquals(Optional.empty(), logged(certificate::poll));
    assertEquals(Optional.empty(), logged(certificate::poll));
    Path key = pki.resolve("ca-key.pem");
    String pem = Files.readString(key);
    Files.writeString(key, "nothing");
    certificate.requestReload();
    assertTrue(logged(certificate::poll).orElseThrow().contains("keeping the previous one"));
    assertEquals(Optional.empty(), logged(certificate::poll));
    Files.writeString(key, pem);
    assertTrue(logged(certificate::poll).orElseThrow().startsWith("certificate reloaded"));
    assertEquals(Optional.empty(), logged(certificate::poll));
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
    assertEquals(Optional.empty(), logged(certificate::poll));

    Path old = pki;
    pki = directory.resolve("next");
    ProxyCertificate _ = selfSigned("127.0.0.1:1", "");
    replace(old, "cert.pem");
    assertEquals(Optional.empty(), logged(certificate::poll), "not settled yet");
    replace(old, "key.pem");
    assertEquals(Optional.empty(), logged(certificate::poll), "not settled yet");
    String message = logged(certificate::poll).orElseThrow();
    assertTrue(message.startsWith("certificate reloaded"), message);
    assertNotEquals(before, certificate.identity().certificates());

    Files.writeString(old.resolve("key.pem"), "nothing");
    Optional<String> _ = logged(certificate::poll);
    assertTrue(logged(certificate::poll).orElseThrow().contains("keeping the previous one"));
  }

  /// The certificate is a FIFO at first, so that the files change while the proxy reads it.
  @Test
  void reloadsFilesThatChangeDuringStartUp() throws Exception {
    ProxyCertificate _ = selfSigned("127.0.0.1:1", "");
    Path old = pki;
    pki = directory.resolve("next");
    ProxyCertificate _ = selfSigned("127.0.0.1:1", "");
    Path cert = old.resolve("cert.pem");
    byte[] oldCertificate = Files.readAllBytes(cert);
    replaceWithFifo(cert);
    ProxyConfig config =
        config("127.0.0.1:0", "cert = \"%s\"\nkey = \"%s/key.pem\"\n".formatted(cert, old));
    Path settings = directory.resolve("vexor.toml");
    var writer =
        new FutureTask<>(
            () -> {
              try (var fifo = Files.newOutputStream(cert)) {
                replace(old, "cert.pem");
                replace(old, "key.pem");
                Path _ = Files.setLastModifiedTime(settings, FileTime.fromMillis(0));
                fifo.write(oldCertificate);
              }
              return true;
            });
    Thread _ = Thread.ofPlatform().daemon().start(writer);
    var dependencies =
        new ProxyService.Dependencies(
            () -> config,
            List.of(settings),
            AccessLog.NONE,
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    var messages = new ArrayList<String>();
    try (var service = new ProxyService(config, dependencies, (_, line) -> messages.add(line))) {
      assertTrue(writer.get(2, TimeUnit.MINUTES));
      assertEquals(Optional.empty(), logged(service.certificate()::poll), "not settled yet");
      assertTrue(logged(service.certificate()::poll).orElse("").startsWith("certificate reloaded"));
      long deadlineNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
      service.run(() -> !messages.isEmpty() || System.nanoTime() - deadlineNs > 0, () -> "");
      assertTrue(messages.toString().contains("settings reloaded"), messages.toString());
    }
  }

  @Test
  void reloadsAConfigurationThatChangedBeforeTheProxyWasCreated() throws Exception {
    String selfSigned = "self_signed = \"%s\"\n".formatted(pki);
    ProxyConfig before = config("127.0.0.1:0", selfSigned);
    ProxyConfig after = config("127.0.0.1:0", selfSigned + "deny = [\"192.0.2.0/24\"]\n");
    assertEquals(after, config("127.0.0.1:0", selfSigned + "deny = [\"192.0.2.0/24\"]\n"));
    var dependencies =
        new ProxyService.Dependencies(
            () -> after,
            List.of(directory.resolve("vexor.toml")),
            AccessLog.NONE,
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    var messages = new ArrayList<String>();
    try (var service = new ProxyService(before, dependencies, (_, line) -> messages.add(line))) {
      long deadlineNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
      service.run(() -> !messages.isEmpty() || System.nanoTime() - deadlineNs > 0, () -> "");
      assertTrue(messages.toString().contains("settings reloaded"), messages.toString());
    }
  }

  @Test
  void omitsOwnAddressesInTheIpPool() throws Exception {
    InetAddress own = InetAddress.ofLiteral("127.0.0.1");
    assertTrue(selfSigned("0.0.0.0:1", "").addresses().contains(own));
    assertFalse(
        selfSigned("0.0.0.0:1", "ip_pool = [\"127.0.0.0/24\"]\n").addresses().contains(own));
  }

  @Test
  void keepsOwnAddressesInAnIpPoolWithoutEgress() throws Exception {
    String settings = "ip_pool = [\"127.0.0.0/24\"]\nip_egress = \"none\"\n";
    InetAddress own = InetAddress.ofLiteral("127.0.0.1");
    assertTrue(selfSigned("0.0.0.0:1", settings).addresses().contains(own));
  }

  @Test
  void readsAFifoOnlyOnce() throws Exception {
    ProxyCertificate _ = selfSigned("127.0.0.1:1", "");
    Path key = pki.resolve("key.pem");
    byte[] pem = Files.readAllBytes(key);
    replaceWithFifo(key);
    Thread _ = Thread.ofPlatform().daemon().start(new FutureTask<>(() -> Files.write(key, pem)));
    ProxyCertificate certificate =
        ProxyCertificate.open(
            config("127.0.0.1:0", "cert = \"%s/cert.pem\"\nkey = \"%s\"\n".formatted(pki, key)));
    assertEquals(Optional.empty(), logged(certificate::poll));
    assertEquals(Optional.empty(), logged(certificate::poll));
    certificate.requestReload();
    String warning = logged(certificate::poll).orElseThrow();
    assertTrue(warning.contains(key + " is not a regular file"), warning);
  }

  private static void replaceWithFifo(Path file) throws Exception {
    Files.delete(file);
    Process mkfifo = new ProcessBuilder("mkfifo", file.toString()).start();
    Await.until(() -> !mkfifo.isAlive());
    assertEquals(0, mkfifo.exitValue());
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
