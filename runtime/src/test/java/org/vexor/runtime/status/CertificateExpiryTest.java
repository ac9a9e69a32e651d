package org.vexor.runtime.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.quic.tls.LocalAuthority;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentStatus.State;

final class CertificateExpiryTest {
  private static final Instant ISSUED = Instant.parse("2027-01-01T00:00:00Z");

  private final X509Certificate leaf = issue(ISSUED).server().certificates().getFirst();
  private final Instant end = leaf.getNotAfter().toInstant();

  private static LocalAuthority issue(Instant time) {
    return LocalAuthority.create(List.of("a.test"), List.of(), time, new SecureRandom());
  }

  private CertificateExpiry at(Instant now) {
    return new CertificateExpiry(() -> List.of(leaf), "renew it", () -> now);
  }

  @ParameterizedTest
  @CsvSource({"PT6H, PT1H", "P6D, P1D", "P45D, PT180H", "P90D, P14D", "P820D, P14D"})
  void theWarningPeriodFollowsTheLifetime(Duration lifetime, Duration warning) {
    assertEquals(warning, CertificateExpiry.warningPeriod(lifetime));
  }

  @Test
  void warnsWhileTheCertificateIsStillValid() {
    assertEquals(State.READY, at(end.minus(Duration.ofDays(15))).status().getFirst().state());
    CertificateExpiry expiry = at(end.minus(Duration.ofDays(13)));
    ComponentStatus row = expiry.status().getFirst();
    assertEquals(State.DEGRADED, row.state());
    assertEquals("the certificate expires at " + end, row.reason());
    assertEquals("renew it", row.action());
    assertEquals(Optional.empty(), expiry.invalidity());
  }

  @Test
  void staysDegradedAfterTheExpiry() {
    CertificateExpiry expiry = at(end.plusSeconds(7));
    assertEquals(State.DEGRADED, expiry.status().getFirst().state());
    assertEquals(-7L, expiry.status().getFirst().metrics().get("remaining_seconds"));
    assertEquals("the certificate expired at " + end, expiry.invalidity().orElseThrow().reason());
  }

  @Test
  void suspectsTheClockBeforeTheValidityPeriod() {
    Problem problem = at(ISSUED.minus(Duration.ofDays(1))).invalidity().orElseThrow();
    assertTrue(problem.action().contains("clock"), problem::toString);
  }

  @Test
  void reportsAnIssuerThatExpiresFirst() {
    LocalAuthority old = issue(ISSUED.minus(Duration.ofDays(3_640)));
    X509Certificate renewed =
        old.renewed(List.of("a.test"), List.of(), ISSUED, new SecureRandom())
            .orElseThrow()
            .server()
            .certificates()
            .getFirst();
    ComponentStatus row =
        new CertificateExpiry(() -> List.of(renewed, old.authority()), "", () -> ISSUED)
            .status()
            .getFirst();
    assertTrue(row.reason().startsWith("the CA certificate "), row::toString);
  }
}
