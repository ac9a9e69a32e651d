package org.vexor.gateway.proxy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.IDN;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.vexor.gateway.config.FileWatcher;
import org.vexor.masque.proxy.policy.AddressPolicy;
import org.vexor.packet.Endpoint;
import org.vexor.quic.tls.LocalAuthority;
import org.vexor.quic.tls.TlsIdentity;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.CertificateExpiry;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.status.NodeLog;

/// A proxy's TLS certificate. It is reloaded when its files change, and renewed if it is
/// self-signed; open connections are unaffected. One thread calls [#poll].
public final class ProxyCertificate {
  /// The certificate is reloaded this often even if no file changes, since certificates expire and
  /// host addresses change.
  private static final Duration RELOAD_INTERVAL = Duration.ofDays(1);

  private final ProxyConfig config;
  private final FileWatcher files;
  private final CertificateExpiry expiry;
  private volatile TlsIdentity current;
  private volatile boolean reloadRequested;
  private long loadedNs = System.nanoTime();

  /// The message of the last reload if it failed, otherwise empty.
  private String failure = "";

  private ProxyCertificate(ProxyConfig config, boolean isDryRun) throws ConfigException {
    this.config = config;
    files = new FileWatcher(files(config));
    current = read(isDryRun);
    expiry =
        new CertificateExpiry(
            () -> current.certificates(),
            config.cert().isPresent()
                ? "renew " + config.cert().get()
                : "send SIGHUP to renew it; without ca-key.pem, use a new --self-signed directory");
  }

  /// Loads the certificate, or creates a self-signed one.
  ///
  /// @throws ConfigException if none is configured, or it is unusable
  public static ProxyCertificate open(ProxyConfig config) throws ConfigException {
    return new ProxyCertificate(config, false);
  }

  /// Checks that [#open] would succeed, and returns the certificate. Writes no file.
  static TlsIdentity validate(ProxyConfig config) throws ConfigException {
    return new ProxyCertificate(config, true).current;
  }

  /// The certificate in use now; unlike [#identity], it does not follow reloads.
  TlsIdentity current() {
    return current;
  }

  CertificateExpiry expiry() {
    return expiry;
  }

  private static List<Path> files(ProxyConfig config) {
    return config
        .cert()
        .map(cert -> List.of(cert, config.key().orElse(cert)))
        .or(() -> config.selfSigned().map(directory -> List.of(directory.resolve("cert.pem"))))
        .orElse(List.of());
  }

  private TlsIdentity read(boolean isDryRun) throws ConfigException {
    try {
      if (config.cert().isPresent()) {
        Path cert = config.cert().get();
        return TlsIdentity.fromPem(cert, config.key().orElse(cert));
      }
      if (config.selfSigned().isEmpty()) {
        throw new ConfigException(
            "TLS needs a certificate: --cert FILE --key FILE, or --self-signed DIR");
      }
      return selfSigned(config.selfSigned().get(), isDryRun);
    } catch (IllegalArgumentException | UncheckedIOException | IOException e) {
      throw new ConfigException("certificate: " + e.getMessage(), e);
    }
  }

  /// Loads or issues a certificate from a persistent local CA, so that clients keep their `ca.pem`.
  private TlsIdentity selfSigned(Path directory, boolean isDryRun)
      throws ConfigException, IOException {
    Set<String> names = names();
    Set<InetAddress> addresses = addresses();
    Instant now = Instant.now();
    var random = new SecureRandom();
    Optional<LocalAuthority> existing = Optional.empty();
    Optional<LocalAuthority> issued;
    try {
      existing = LocalAuthority.load(directory);
      issued =
          existing
              .filter(each -> !each.isGoodFor(names, addresses, now))
              .flatMap(each -> each.renewed(names, addresses, now, random));
    } catch (IllegalArgumentException e) {
      // An interrupted renewal leaves the new key with the old certificate.
      issued =
          Optional.of(
              LocalAuthority.reissue(directory, names, addresses, now, random)
                  .orElseThrow(() -> e));
    }
    if (existing.isPresent() && issued.isEmpty()) {
      return existing.get().server();
    }
    LocalAuthority authority =
        issued
            .or(() -> LocalAuthority.reissue(directory, names, addresses, now, random))
            .orElseGet(() -> LocalAuthority.create(names, addresses, now, random));
    if (isDryRun) {
      authority.checkSave(directory);
    } else {
      authority.save(directory);
    }
    return authority.server();
  }

  private Set<String> names() {
    var all = new LinkedHashSet<>(List.of("localhost"));
    config.names().stream()
        .filter(each -> literal(each).isEmpty())
        .map(IDN::toASCII)
        .forEach(all::add);
    return all;
  }

  /// The addresses at which clients may reach the proxy.
  Set<InetAddress> addresses() throws ConfigException {
    var all = new LinkedHashSet<InetAddress>();
    config.names().forEach(each -> literal(each).ifPresent(all::add));
    InetAddress listen = ProxySetup.listen(config).address();
    if (listen.isAnyLocalAddress()) {
      AddressPolicy.ownAddresses().stream()
          .filter(each -> !each.isLinkLocalAddress() && !isInPool(each))
          .forEach(all::add);
    } else {
      all.add(listen);
    }
    return all;
  }

  /// With egress, the proxy takes an address in the IP pool. It exists only after start-up, and
  /// only inside tunnels.
  private boolean isInPool(InetAddress address) {
    Endpoint own = Endpoint.of(address, 0);
    return config.ip().hasEgress()
        && config.ip().pool().stream().anyMatch(pool -> pool.contains(own.high(), own.low()));
  }

  private static Optional<InetAddress> literal(String text) {
    try {
      return Optional.of(InetAddress.ofLiteral(text));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /// An identity that gives each handshake the current certificate.
  public TlsIdentity identity() {
    return TlsIdentity.delegatingTo(() -> current);
  }

  /// Forces a reload at the next [#poll]. Thread-safe.
  public void requestReload() {
    reloadRequested = true;
  }

  /// Reloads the certificate if it changed or is due, or if the last attempt failed, and logs the
  /// result. An unusable certificate leaves the old one in place.
  public void poll(NodeLog log) {
    boolean isDue =
        files.settled()
            || reloadRequested
            || System.nanoTime() - loadedNs >= RELOAD_INTERVAL.toNanos();
    // A failure is retried, because a change of permissions does not show as a changed file.
    if (!isDue && failure.isEmpty()) {
      return;
    }
    reloadRequested = false;
    loadedNs = System.nanoTime();
    String previousFailure = failure;
    failure = "";
    try {
      FileWatcher.requireRegularFiles(files(config));
      TlsIdentity now = read(false);
      if (!previousFailure.isEmpty() || !now.certificates().equals(current.certificates())) {
        current = now;
        log.info("certificate reloaded: " + this);
      }
    } catch (ConfigException e) {
      failure = "certificate not reloaded, keeping the previous one: " + e.getMessage();
      if (isDue || !failure.equals(previousFailure)) {
        log.warn(failure);
      }
    }
  }

  /// Why clients may reject the certificate, with the fix.
  ///
  /// @throws ConfigException if there is no listen address
  public Optional<String> problem() throws ConfigException {
    TlsIdentity now = current;
    Optional<Problem> invalidity = expiry.invalidity();
    if (invalidity.isPresent()) {
      return invalidity.map(each -> each.reason() + ", so clients reject it: " + each.action());
    }
    if (now.names().toString().isEmpty()) {
      return Optional.of("the certificate has no subjectAltName, so most clients will reject it");
    }
    Set<InetAddress> missing = addresses();
    missing.removeAll(now.names().addresses());
    return config.cert().isPresent() || missing.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the certificate does not cover %s, and its directory has no CA key to issue"
                    .formatted(missing.iterator().next().getHostAddress())
                + " another: use a new --self-signed directory");
  }

  /// The certificate's names and expiry date.
  @Override
  public String toString() {
    TlsIdentity now = current;
    String names = now.names().toString();
    return "for %s until %s"
        .formatted(
            names.isEmpty() ? "nobody" : names,
            now.validUntil().atZone(ZoneOffset.UTC).toLocalDate());
  }
}
