package org.vexor.gateway.masque;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.masque.client.ClientOptions;
import org.vexor.masque.client.Credentials;
import org.vexor.masque.http.HttpVersion;
import org.vexor.quic.tls.PeerTrust;
import org.vexor.runtime.status.ConfigException;

final class ProxyAccessTest {
  private static final String SECRET = "hunter2";

  @TempDir private Path directory;

  private static ProxyAccess access(String key, String auth, List<String> http) {
    return new ProxyAccess(
        "proxy.example:4443",
        Optional.empty(),
        Optional.of(key).filter(text -> !text.isEmpty()),
        Optional.of(auth).filter(text -> !text.isEmpty()),
        Optional.empty(),
        Optional.empty(),
        http);
  }

  private static Credentials credentials(String auth) throws ConfigException {
    return access("", auth, List.of()).options().credentials();
  }

  @Test
  void aHostAndAPortAreEnough() throws Exception {
    ClientOptions options = ProxyAccess.of("proxy.example:4443").options();
    assertEquals("proxy.example", options.template().host());
    assertEquals(4443, options.template().port());
    assertEquals(List.of(HttpVersion.values()), options.versions());
    assertEquals(443, ProxyAccess.of("https://proxy.example").options().template().port());
  }

  @Test
  void credentialsComeFromTheCommandLineOrAProxysFile() throws Exception {
    var bob = new Credentials.Basic("bob", SECRET + ":x");
    assertEquals(bob, credentials("bob:" + SECRET + ":x"));
    assertEquals(new Credentials.Bearer(SECRET), credentials("bearer:" + SECRET));
    Path file = directory.resolve("auth");
    Files.writeString(file, "# mine\n\n  basic bob " + SECRET + ":x\nbasic eve other\n");
    assertEquals(bob, credentials(file.toString()));
    Files.writeString(file, "bearer node " + SECRET + "\n");
    assertEquals(new Credentials.Bearer(SECRET), credentials(file.toString()));
  }

  @Test
  void credentialsMayBeInTheUrl() throws Exception {
    ProxyAccess access = ProxyAccess.of("https://bob:" + SECRET + "%20%2B+@proxy.example:4443");
    assertEquals(new Credentials.Basic("bob", SECRET + " ++"), access.options().credentials());
    assertEquals("proxy.example:4443", access.options().template().authority());
    assertFalse(access.toString().contains(SECRET));
  }

  @ParameterizedTest
  @CsvSource({
    "proxy.example, proxy.example:8443",
    "::1, [::1]:8443",
    "https://proxy.example, proxy.example:8443",
    "https://bob:hunter2@proxy.example, proxy.example:8443",
    "bob:hunter2@proxy.example, proxy.example:8443",
    "proxy.example:4443, proxy.example:4443",
    "[::1]:4443, [::1]:4443",
    "https://bob:hunter2@proxy.example:4443, proxy.example:4443",
    "https://bob:hunter2@[::1]:4443/, [::1]:4443"
  })
  void proxyHostAcceptsAUrl(String host, String authority) throws Exception {
    MasqueConfig none = MasqueConfig.DEFAULT;
    var config =
        new MasqueConfig(
            true,
            Optional.of(host),
            8443,
            none.ca(),
            none.key(),
            none.auth(),
            none.http(),
            none.policy(),
            false,
            none.echo());
    ClientOptions options = config.access().options();
    assertEquals(authority, options.template().authority());
    assertFalse(config.toString().contains(SECRET), config.toString());
    if (host.contains(SECRET)) {
      assertEquals(new Credentials.Basic("bob", SECRET), options.credentials());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http://bob:hunter2@proxy.example",
        "https://bob:x/hunter2@proxy.example",
        "https://bob:hunter2@x@proxy.example",
        "https://bob:hunter2{@proxy.example",
        "https://bob:hunter2%zz@proxy.example",
        "https://bob:hunter2@proxy.example:0"
      })
  void urlErrorsNeverRevealThePassword(String url) {
    String message = assertThrows(ConfigException.class, ProxyAccess.of(url)::options).toString();
    assertFalse(message.contains(SECRET), message);
  }

  /// As with process substitution: `<(pass show proxy)`.
  @Test
  void readsCredentialsFromAPipe() throws Exception {
    Path pipe = directory.resolve("pipe");
    assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
    Thread _ =
        Thread.ofVirtual()
            .start(
                () -> {
                  try {
                    Files.writeString(pipe, "Basic bob " + SECRET + "  # mine\n");
                  } catch (IOException e) {
                    throw new UncheckedIOException(e);
                  }
                });
    assertEquals(new Credentials.Basic("bob", SECRET), credentials(pipe.toString()));
  }

  @Test
  void rejectsADigestAsAPassword() throws Exception {
    Path file = Files.writeString(directory.resolve("auth"), "basic bob sha256:" + "ab".repeat(32));
    String message =
        String.valueOf(
            assertThrows(ConfigException.class, () -> credentials(file.toString())).getMessage());
    assertTrue(message.contains("digest"), message);
  }

  @Test
  void errorsNeverRevealASecret() throws Exception {
    Path file = Files.writeString(directory.resolve("auth"), "token node " + SECRET + "\n");
    Path empty = Files.writeString(directory.resolve("empty"), "# nobody\n");
    for (String wrong :
        List.of(
            SECRET, "bearer:" + SECRET + " x", SECRET + "\0", file.toString(), empty.toString())) {
      String message = assertThrows(ConfigException.class, () -> credentials(wrong)).toString();
      assertFalse(message.contains(SECRET), message);
      assertEquals(1, message.lines().count(), message);
    }
    assertFalse(access("", "bob:" + SECRET, List.of()).toString().contains(SECRET));
    assertFalse(credentials("bob:" + SECRET).toString().contains(SECRET));
  }

  @Test
  void aPinnedKeyNeedsNoCa() throws Exception {
    var options = access("ab".repeat(32), "", List.of("2", "3")).options();
    assertInstanceOf(PeerTrust.PinnedKey.class, options.tls().trust());
    assertEquals(List.of(HttpVersion.HTTP_3, HttpVersion.HTTP_2), options.versions());
  }

  @Test
  void invalidSettingsAreExplained() {
    for (ProxyAccess wrong :
        List.of(
            ProxyAccess.of("http://proxy.example"),
            ProxyAccess.of("proxy.example:0"),
            access("abcd", "", List.of()),
            access("", "", List.of("4")))) {
      String message =
          String.valueOf(assertThrows(ConfigException.class, wrong::options).getMessage());
      assertTrue(message.length() > 20, message);
    }
  }
}
