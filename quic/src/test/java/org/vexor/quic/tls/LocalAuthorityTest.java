package org.vexor.quic.tls;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.testkit.Fixtures;

/// Tests creating, renewing, saving and loading a local CA and its server certificate.
final class LocalAuthorityTest {
  private static final int NOT_A_CA = -1;

  @TempDir private Path directory;

  @Test
  void signsACertificateThatNamesItsServer() throws Exception {
    LocalAuthority created =
        LocalAuthority.create(
            List.of("localhost"),
            List.of(InetAddress.ofLiteral("127.0.0.1"), InetAddress.ofLiteral("::1")),
            Instant.now(),
            new SecureRandom());
    X509Certificate server = created.server().certificates().getFirst();
    server.verify(created.authority().getPublicKey());
    created.authority().verify(created.authority().getPublicKey());
    server.checkValidity();
    assertEquals(created.authority().getSubjectX500Principal(), server.getIssuerX500Principal());
    assertEquals(NOT_A_CA, server.getBasicConstraints());
    assertTrue(created.authority().getBasicConstraints() >= 0);
    List<Object> names =
        server.getSubjectAlternativeNames().stream().<Object>map(each -> each.get(1)).toList();
    assertEquals(List.of("localhost", "127.0.0.1", "0:0:0:0:0:0:0:1"), names);
  }

  /// Apple's operating systems require the serverAuth extended key usage (OID 1.3.6.1.5.5.7.3.1),
  /// and at most 825 days of validity. OpenSSL's strict mode requires key identifiers, which are
  /// the last 20 bytes of their extensions.
  @Test
  void satisfiesStrictClients() throws Exception {
    LocalAuthority created =
        LocalAuthority.create(List.of("a"), List.of(), Instant.now(), new SecureRandom());
    X509Certificate server = created.server().certificates().getFirst();
    assertEquals(List.of("1.3.6.1.5.5.7.3.1"), server.getExtendedKeyUsage());
    assertTrue(
        Duration.between(server.getNotBefore().toInstant(), server.getNotAfter().toInstant())
                .toDays()
            <= 825);
    String subjectKeyIdOid = "2.5.29.14";
    String authorityKeyIdOid = "2.5.29.35";
    byte[] caSubjectKeyId = created.authority().getExtensionValue(subjectKeyIdOid);
    byte[] serverAuthorityKeyId = server.getExtensionValue(authorityKeyIdOid);
    assertArrayEquals(
        Arrays.copyOfRange(caSubjectKeyId, caSubjectKeyId.length - 20, caSubjectKeyId.length),
        Arrays.copyOfRange(
            serverAuthorityKeyId, serverAuthorityKeyId.length - 20, serverAuthorityKeyId.length));
    assertTrue(
        server
            .getNonCriticalExtensionOIDs()
            .containsAll(Set.of(subjectKeyIdOid, authorityKeyIdOid)));
  }

  @Test
  void renewalKeepsTheSameCa() throws Exception {
    Instant now = Instant.now();
    var random = new SecureRandom();
    InetAddress newAddress = InetAddress.ofLiteral("192.0.2.7");
    LocalAuthority.create(List.of("a"), List.of(), now, random).save(directory);
    LocalAuthority loaded = LocalAuthority.load(directory).orElseThrow();
    assertTrue(loaded.isGoodFor(List.of("a"), List.of(), now));
    assertFalse(loaded.isGoodFor(List.of("a"), List.of(newAddress), now));
    assertFalse(loaded.isGoodFor(List.of("a"), List.of(), now.plus(Duration.ofDays(800))));
    LocalAuthority renewed =
        loaded.renewed(List.of("b"), List.of(newAddress), now, random).orElseThrow();
    assertTrue(renewed.isGoodFor(List.of("a", "b"), List.of(newAddress), now));
    renewed.server().certificates().getFirst().verify(loaded.authority().getPublicKey());

    Files.delete(directory.resolve("ca-key.pem"));
    LocalAuthority withoutCaKey = LocalAuthority.load(directory).orElseThrow();
    assertEquals(Optional.empty(), withoutCaKey.renewed(List.of(), List.of(), now, random));
  }

  @Test
  void survivesSaveAndLoad() throws Exception {
    assertEquals(Optional.empty(), LocalAuthority.load(directory));
    LocalAuthority created =
        LocalAuthority.create(List.of("a"), List.of(), Instant.now(), new SecureRandom());
    created.save(directory);
    LocalAuthority loaded = LocalAuthority.load(directory).orElseThrow();
    assertEquals(created.authority(), loaded.authority());
    assertEquals(created.server().certificates(), loaded.server().certificates());
    assertEquals(created.server().privateKey(), loaded.server().privateKey());
    for (String key : List.of("key.pem", "ca-key.pem")) {
      assertEquals(
          "rw-------",
          PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve(key))));
    }
  }

  /// The samples are `--self-signed` directories of release 0.1.0, whose first commit saved no CA
  /// key. Times are relative to the certificate, so its expiry does not affect the test.
  @ParameterizedTest
  @CsvSource({"66c5a34, false", "c46e6e7, true"})
  void loadsAndReplacesTheFilesOfTheFirstRelease(String commit, boolean hasCaKey) throws Exception {
    for (String name :
        List.of("ca.pem", "cert.pem", "key.pem", "ca-key.pem").subList(0, hasCaKey ? 4 : 3)) {
      Fixtures.copyResource(
          getClass(), "self-signed-" + commit + "/" + name, directory.resolve(name));
    }
    LocalAuthority loaded = LocalAuthority.load(directory).orElseThrow();
    X509Certificate server = loaded.server().certificates().getFirst();
    server.verify(loaded.authority().getPublicKey());
    Instant issued = server.getNotBefore().toInstant();
    assertTrue(
        loaded.isGoodFor(
            List.of("localhost"), List.of(InetAddress.ofLiteral("127.0.0.1")), issued));

    Optional<LocalAuthority> renewed =
        loaded.renewed(List.of("b"), List.of(), issued, new SecureRandom());
    assertEquals(hasCaKey, renewed.isPresent());
    renewed.orElse(loaded).save(directory);
    LocalAuthority saved = LocalAuthority.load(directory).orElseThrow();
    assertEquals(loaded.authority(), saved.authority());
    saved.server().certificates().getFirst().verify(loaded.authority().getPublicKey());
  }

  private static LocalAuthority authority() {
    return LocalAuthority.create(List.of("a"), List.of(), Instant.now(), new SecureRandom());
  }

  /// Returns a file of a new authority as releases before 0.8.0 wrote it, with nothing after the
  /// PEM block.
  private String unmarked(String name) throws Exception {
    Path other = Files.createTempDirectory(directory, "other");
    authority().save(other);
    return Files.readString(other.resolve(name)).replaceAll("Generated.*\n", "");
  }

  @Test
  void replacesNoFileThatItDidNotGenerate() throws Exception {
    for (String name : List.of("ca.pem", "ca-key.pem", "cert.pem", "key.pem")) {
      Path pki = Files.createTempDirectory(directory, "pki");
      String content = unmarked(name);
      Path file = Files.writeString(pki.resolve(name), content);
      assertEquals(
          file.toString(),
          assertThrows(FileAlreadyExistsException.class, () -> authority().save(pki)).getFile());
      assertEquals(content, Files.readString(file));
      try (var files = Files.list(pki)) {
        assertEquals(List.of(file), files.toList());
      }
    }
  }

  @Test
  void aRenewalReplacesOnlyItsOwnKeyAndLeavesTheCaFiles() throws Exception {
    LocalAuthority created = authority();
    created.save(directory);
    Path key = directory.resolve("key.pem");
    Files.writeString(key, Files.readString(key).replaceAll("Generated.*\n", ""));
    String bundle = Files.readString(directory.resolve("ca.pem")) + unmarked("ca.pem");
    Files.writeString(directory.resolve("ca.pem"), bundle);
    LocalAuthority renewed =
        created.renewed(List.of("b"), List.of(), Instant.now(), new SecureRandom()).orElseThrow();
    renewed.save(directory);
    assertEquals(
        renewed.server().privateKey(),
        LocalAuthority.load(directory).orElseThrow().server().privateKey());
    assertEquals(bundle, Files.readString(directory.resolve("ca.pem")));

    Files.writeString(key, unmarked("key.pem"));
    assertThrows(FileAlreadyExistsException.class, () -> renewed.save(directory));
  }

  /// An empty result would make the proxy replace the CA that its clients trust.
  @Test
  void aFileThatCannotBeCheckedIsNotAbsent() throws Exception {
    List<String> names = List.of("a");
    var random = new SecureRandom();
    LocalAuthority.create(names, List.of(), Instant.now(), random).save(directory);
    for (String name : List.of("ca-key.pem", "cert.pem")) {
      Files.delete(directory.resolve(name));
      Files.createSymbolicLink(directory.resolve(name), Path.of(name)); // ELOOP, for root too
      assertThrows(UncheckedIOException.class, () -> LocalAuthority.load(directory));
      assertThrows(
          UncheckedIOException.class,
          () -> LocalAuthority.reissue(directory, names, List.of(), Instant.now(), random));
    }
  }

  @Test
  void renewalFillsTheNameLimitWithDistinctOldNames() {
    Instant now = Instant.now();
    var random = new SecureRandom();
    List<String> names = IntStream.range(0, 20).mapToObj(i -> "host" + i).toList();
    LocalAuthority renewed =
        LocalAuthority.create(names, List.of(), now, random)
            .renewed(names.subList(0, 10), List.of(), now, random)
            .orElseThrow();
    assertEquals(Set.copyOf(names.subList(0, 16)), Set.copyOf(renewed.server().names().names()));
  }
}
