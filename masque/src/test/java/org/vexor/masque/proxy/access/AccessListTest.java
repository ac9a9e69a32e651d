package org.vexor.masque.proxy.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.masque.http.FieldLines;
import org.vexor.quic.tls.PeerIdentity;

/// Tests the parsing of credentials files, and the authentication of requests against them.
final class AccessListTest {
  private static final PeerIdentity ANONYMOUS = new PeerIdentity(List.of());

  /// The SHA-256 digest of the string "password".
  private static final String PASSWORD_DIGEST =
      "5e884898da28047151d0e56f8dc6292773603d0d6aabbdd62a11ef721d1542d8";

  private static final AccessList ACCESS_LIST =
      AccessList.parse(
          List.of(
              "# users",
              "",
              "basic alice correct horse battery staple",
              "basic  bob   sha256:" + PASSWORD_DIGEST,
              "bearer carol s3cr3t"),
          false);

  private static FieldLines authorization(String name, String value) {
    return FieldLines.EMPTY.with(name, value);
  }

  private static String basic(String user, String password) {
    byte[] userAndPassword = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
    return "Basic " + Base64.getEncoder().encodeToString(userAndPassword);
  }

  @Test
  void acceptsAPasswordAsWrittenAndNormalized() {
    String unnormalizedPassword = "pa\u0308ss\u00a0word";
    AccessList list = AccessList.parse(List.of("basic alice " + unnormalizedPassword), false);
    for (String password : List.of(unnormalizedPassword, "päss word")) {
      assertEquals(
          new AccessDecision.Granted("alice"),
          list.authenticate(authorization("authorization", basic("alice", password)), ANONYMOUS));
    }
  }

  @Test
  void namesACertificateWithoutASubjectByItsAlternativeName() throws Exception {
    String pem =
        """
        -----BEGIN CERTIFICATE-----
        MIIBSzCB/qADAgECAhQGZCB6Rs57+ojOeDfa8gkvoBD+gjAFBgMrZXAwDTELMAkG
        A1UEAwwCY2EwHhcNMjcwMTA1MDk1MDA0WhcNMjcwMTA2MDk1MDA0WjAAMCowBQYD
        K2VwAyEA+hiRRkVtEU4SzvALoaV7fJFZ7s4wOLcXy1FHoaSsh6qjfTB7MB0GA1Ud
        DgQWBBSC9BD+BbMOTMby/69tBtcgKMBVszAfBgNVHSMEGDAWgBT210QH9gJPh/fF
        j26zNgkhJgTdxTAPBgNVHRMBAf8EBTADAQH/MCgGA1UdEQEB/wQeMByGGnNwaWZm
        ZTovL2V4YW1wbGUub3JnL2FsaWNlMAUGAytlcANBAK+DWirn0bOZu2YC/HHbt5MC
        Ommr4EZJ0GZ00hGNCbtmVK+adOHiQ03eIL5q+1UlWzPRkQg1RxRat6B27v+PGgo=
        -----END CERTIFICATE-----
        """;
    var certificate =
        (X509Certificate)
            CertificateFactory.getInstance("X.509")
                .generateCertificate(
                    new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII)));
    assertEquals(
        new AccessDecision.Granted("spiffe://example.org/alice"),
        AccessList.parse(List.of(), true)
            .authenticate(FieldLines.EMPTY, new PeerIdentity(List.of(certificate))));
  }

  @Test
  void authenticatesEachKindOfSecret() {
    assertEquals(
        new AccessDecision.Granted("alice"),
        ACCESS_LIST.authenticate(
            authorization("Proxy-Authorization", basic("alice", "correct horse battery staple")),
            ANONYMOUS));
    assertEquals(
        new AccessDecision.Granted("bob"),
        ACCESS_LIST.authenticate(
            authorization("authorization", basic("bob", "password")), ANONYMOUS));
    assertEquals(
        new AccessDecision.Granted("carol"),
        ACCESS_LIST.authenticate(authorization("proxy-authorization", "bearer s3cr3t"), ANONYMOUS));
  }

  /// A `#` that is surrounded by whitespace, or ends the line after whitespace, starts a comment.
  /// Older credential files may have passwords that contain such a `#`, so a plain password is
  /// accepted both with and without the text of the comment.
  @Test
  void stripsCommentsFromSecrets() {
    AccessList list =
        AccessList.parse(
            List.of(
                "basic alice  secret\u00a0horse  # her laptop",
                "BASIC bob SHA256:" + PASSWORD_DIGEST.toUpperCase(Locale.ROOT) + "\t#",
                "bearer carol s3cr3t#1 # a token",
                "\u00a0# nobody"),
            false);
    record Case(String field, String name) {}
    for (Case each :
        List.of(
            new Case(basic("alice", "secret\u00a0horse"), "alice"),
            new Case(basic("alice", "secret\u00a0horse  # her laptop"), "alice"),
            new Case(basic("bob", "password"), "bob"),
            new Case("Bearer s3cr3t#1", "carol"))) {
      assertEquals(
          new AccessDecision.Granted(each.name()),
          list.authenticate(authorization("authorization", each.field()), ANONYMOUS));
    }
  }

  @Test
  void rejectsUnsupportedHashFormats() {
    String bcrypt = "$2a$14$sCphDYXs2vrBRO2hKk7tXeuPqCbHDeRVoPgoCE6lhYEfCnhcBFTe2";
    String message =
        String.valueOf(
            assertThrows(
                    IllegalArgumentException.class,
                    () -> AccessList.parse(List.of("basic a " + bcrypt), false))
                .getMessage());
    assertTrue(message.contains("sha256:") && !message.contains(bcrypt), message);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Bearer s3cr3",
        "Bearer",
        "Bearer ",
        "Basic !!!",
        "Basic YWxpY2U=",
        "Digest x",
        "",
        " ",
        "Bearer 5e884898da28047151d0e56f8dc6292773603d0d6aabbdd62a11ef721d1542d8"
      })
  void rejectsWrongCredentials(String value) {
    assertEquals(
        new AccessDecision.Wrong(),
        ACCESS_LIST.authenticate(authorization("proxy-authorization", value), ANONYMOUS));
  }

  @Test
  void rejectsTheSecretOfAnotherUser() {
    assertInstanceOf(
        AccessDecision.Wrong.class,
        ACCESS_LIST.authenticate(
            authorization("proxy-authorization", basic("alice", "password")), ANONYMOUS));
    assertInstanceOf(
        AccessDecision.Wrong.class,
        ACCESS_LIST.authenticate(
            authorization("proxy-authorization", basic("carol", "s3cr3t")), ANONYMOUS));
  }

  @Test
  void rejectsDuplicateAndMissingFields() {
    FieldLines duplicateFields =
        authorization("proxy-authorization", "Bearer s3cr3t")
            .with("proxy-authorization", "Bearer s3cr3t");
    assertInstanceOf(
        AccessDecision.Wrong.class, ACCESS_LIST.authenticate(duplicateFields, ANONYMOUS));
    assertInstanceOf(
        AccessDecision.Missing.class, ACCESS_LIST.authenticate(FieldLines.EMPTY, ANONYMOUS));
  }

  @Test
  void allowsAnonymousAccessOnlyExplicitly() {
    assertEquals(
        new AccessDecision.Granted(""),
        AccessList.allowAll().authenticate(FieldLines.EMPTY, ANONYMOUS));
    assertInstanceOf(
        AccessDecision.Missing.class,
        AccessList.parse(List.of(), false).authenticate(FieldLines.EMPTY, ANONYMOUS));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "basic alice",
        "digest a b",
        "basic a:b c",
        "basic x sha256:12",
        "basic x sha256:zz",
        "key n 12",
        "key n zz34567890123456789012345678901234567890123456789012345678901234"
      })
  void reportsTheNumberOfAnInvalidLine(String line) {
    var error =
        assertThrows(
            IllegalArgumentException.class,
            () -> AccessList.parse(List.of("# first", line), false));
    assertTrue(String.valueOf(error.getMessage()).startsWith("line 2: "), error.getMessage());
  }

  @Test
  void messagesOmitSecrets() {
    String secret = "sha256:topsecret";
    var error =
        assertThrows(
            IllegalArgumentException.class,
            () -> AccessList.parse(List.of("basic alice " + secret), false));
    assertFalse(String.valueOf(error.getMessage()).contains("topsecret"), error.getMessage());
    CredentialLine line = CredentialLine.parse("basic a hidden").orElseThrow();
    assertEquals("BASIC a", line.toString());
    assertEquals("BASIC a", Credential.of(line).getFirst().toString());
  }

  @FuzzTest(maxDuration = "30s")
  void aPresentFieldIsNeverReportedAsMissing(byte[] bytes) {
    if (bytes == null) {
      return;
    }
    String value = new String(bytes, StandardCharsets.UTF_8);
    AccessDecision decision =
        ACCESS_LIST.authenticate(authorization("proxy-authorization", value), ANONYMOUS);
    assertFalse(decision instanceof AccessDecision.Missing);
  }

  @Test
  void rejectsHtpasswdHashes() {
    for (String hash :
        List.of("$apr1$abcdefgh$0123456789abcdefghijkl", "{SHA}0123456789abcdefghijklmnopq=")) {
      assertThrows(
          IllegalArgumentException.class,
          () -> AccessList.parse(List.of("basic a " + hash), false));
    }
  }
}
