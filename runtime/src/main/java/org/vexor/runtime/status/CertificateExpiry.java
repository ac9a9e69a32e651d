package org.vexor.runtime.status;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.vexor.base.Metrics;
import org.vexor.runtime.health.Problem;

/// The status row `certificate`, for a TLS certificate that this process presents. It is degraded
/// in the last sixth of the certificate's lifetime, but for at most [#MAX_WARNING], and outside its
/// validity period. ACME clients renew when a third of the lifetime remains. Thread-safe.
public final class CertificateExpiry implements ComponentSource {
  private static final Duration MAX_WARNING = Duration.ofDays(14);
  private static final int LIFETIME_DIVISOR = 6;

  private final Supplier<List<X509Certificate>> chain;
  private final String action;
  private final InstantSource clock;

  /// @param chain supplies the chain in use, leaf first
  /// @param action how the operator replaces the certificate
  public CertificateExpiry(Supplier<List<X509Certificate>> chain, String action) {
    this(chain, action, InstantSource.system());
  }

  CertificateExpiry(Supplier<List<X509Certificate>> chain, String action, InstantSource clock) {
    this.chain = chain;
    this.action = action;
    this.clock = clock;
  }

  /// Why peers reject the certificate now: it has expired, or is not yet valid.
  public Optional<Problem> invalidity() {
    return invalidity(firstToExpire(), clock.instant());
  }

  private Optional<Problem> invalidity(X509Certificate certificate, Instant now) {
    Instant start = certificate.getNotBefore().toInstant();
    Instant end = certificate.getNotAfter().toInstant();
    if (now.isAfter(end)) {
      return Optional.of(new Problem(name(certificate) + " expired at " + end, action));
    }
    return now.isBefore(start)
        ? Optional.of(
            new Problem(
                name(certificate) + " is not valid before " + start,
                "check this host's clock, or " + action))
        : Optional.empty();
  }

  /// The leaf or its issuer. Further certificates are ignored, because peers skip an expired
  /// cross-signature if they trust the root itself.
  private X509Certificate firstToExpire() {
    List<X509Certificate> certificates = chain.get();
    X509Certificate leaf = certificates.getFirst();
    return certificates.stream()
        .limit(2)
        .filter(
            each ->
                each.equals(leaf)
                    || each.getSubjectX500Principal().equals(leaf.getIssuerX500Principal()))
        .min(Comparator.comparing(X509Certificate::getNotAfter))
        .orElse(leaf);
  }

  private String name(X509Certificate certificate) {
    return certificate.equals(chain.get().getFirst())
        ? "the certificate"
        : "the CA certificate " + certificate.getSubjectX500Principal();
  }

  static Duration warningPeriod(Duration lifetime) {
    return Collections.min(List.of(MAX_WARNING, lifetime.dividedBy(LIFETIME_DIVISOR)));
  }

  @Override
  public List<ComponentStatus> status() {
    X509Certificate certificate = firstToExpire();
    Instant now = clock.instant();
    Instant end = certificate.getNotAfter().toInstant();
    Duration remaining = Duration.between(now, end);
    Duration lifetime = Duration.between(certificate.getNotBefore().toInstant(), end);
    boolean isDue = remaining.compareTo(warningPeriod(lifetime)) < 0;
    Optional<Problem> problem =
        invalidity(certificate, now)
            .or(
                () ->
                    isDue
                        ? Optional.of(new Problem(name(certificate) + " expires at " + end, action))
                        : Optional.empty());
    var metrics = new Metrics();
    metrics.gauge(
        "remaining_seconds",
        "Time until the TLS certificate expires; negative once it has expired",
        remaining.toSeconds());
    return Row.named("certificate")
        .reason("valid until " + end)
        .measured("", metrics)
        .problem(problem)
        .toList();
  }
}
