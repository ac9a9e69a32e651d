package org.vexor.gateway.masque.doctor;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.vexor.masque.client.ClientOptions;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.ProbeRequest;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.link.DialException;
import org.vexor.masque.link.Dialer;
import org.vexor.masque.link.ProxyLink;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.packet.doctor.Finding;
import org.vexor.packet.doctor.Remedy;
import org.vexor.packet.doctor.State;

/// Checks one HTTP version step by step, and stops at the first failure.
final class VersionCheck {
  static final Duration PROBE_TIMEOUT = Duration.ofMillis(900);
  private static final double NS_PER_MS = 1e6;

  private final ClientOptions options;
  private final HttpVersion version;
  private final List<InetAddress> addresses;
  private final Dialer dialer;
  private final Optional<UdpTarget> echo;
  private final Consumer<Finding> findings;

  /// The severity of a failure: a problem for the preferred version, a warning for a fallback.
  private final State failureState;

  VersionCheck(
      ClientOptions options,
      HttpVersion version,
      List<InetAddress> addresses,
      Dialer dialer,
      Optional<UdpTarget> echo,
      Consumer<Finding> findings) {
    this.options = options;
    this.version = version;
    this.addresses = addresses;
    this.dialer = dialer;
    this.echo = echo;
    this.findings = findings;
    failureState = version == options.versions().getFirst() ? State.PROBLEM : State.WARN;
  }

  /// Runs the checks, and returns whether the proxy accepts tunnels.
  ///
  /// @param isRelayed whether an HTTP proxy relays the connection
  boolean run(boolean isRelayed) throws InterruptedException {
    int port = options.template().port();
    Optional<Integer> pathBytes = Optional.empty();
    Optional<Finding> udpFailure = Optional.empty();
    if (version == HttpVersion.HTTP_3) {
      ReachabilityProbe.Result reach = ReachabilityProbe.overUdp(addresses, port, PROBE_TIMEOUT);
      pathBytes = reach.largestBytes();
      if (reach.isReachable()) {
        ok("udp_reach", reach.fact(), "the UDP port is reachable and serves QUIC");
      } else {
        udpFailure = Optional.of(udpFinding(reach, port));
        if (reach.isCertain()) {
          findings.accept(udpFailure.get());
          return false;
        }
      }
    } else if (!isRelayed) {
      ReachabilityProbe.Result reach =
          ReachabilityProbe.overTcp(addresses, port, options.timeouts().handshake());
      if (!reach.isReachable()) {
        findings.accept(tcpFinding(reach, port));
        return false;
      }
      ok("tcp_reach", reach.fact(), "the TCP port is reachable");
    }
    Optional<ProxyLink> link = dial(udpFailure);
    if (link.isEmpty()) {
      return false;
    }
    try {
      return checkTunnel(link.get(), pathBytes);
    } finally {
      link.get().close("examined");
    }
  }

  private Finding udpFinding(ReachabilityProbe.Result reach, int port) {
    return reach.isCertain()
        ? finding(
            "udp_reach",
            failureState,
            reach.fact(),
            "HTTP/3 is unavailable: nothing listens on the UDP port",
            Remedy.advice(
                "correct the port in --proxy, or enable HTTP/3 on the proxy's UDP port " + port))
        : finding(
            "udp_reach",
            failureState,
            reach.fact(),
            "HTTP/3 is unavailable: UDP is blocked, or the port does not serve QUIC",
            Remedy.advice(
                "allow UDP port " + port + " in the firewalls between this host and the proxy"),
            Remedy.advice("enable HTTP/3 on the proxy"));
  }

  private Finding tcpFinding(ReachabilityProbe.Result reach, int port) {
    String meaning = version.label() + " is unavailable, even as a fallback when UDP is blocked";
    return reach.isCertain()
        ? finding(
            "tcp_reach",
            failureState,
            reach.fact(),
            meaning,
            Remedy.advice(
                "make the proxy listen on TCP port "
                    + port
                    + ", and allow that port in the firewalls"))
        : finding(
            "tcp_reach",
            failureState,
            reach.fact(),
            meaning + ": a firewall drops TCP, or the host is down or overloaded",
            Remedy.advice(
                "allow TCP port " + port + " in the firewalls between this host and the proxy"),
            Remedy.advice("check that the proxy's host is up"));
  }

  private Optional<ProxyLink> dial(Optional<Finding> udpFailure) throws InterruptedException {
    long startNs = System.nanoTime();
    // The timeout applies to the handshake and to SETTINGS, for each address.
    Duration timeout =
        options
            .timeouts()
            .handshake()
            .multipliedBy(2L * Math.max(2, addresses.size()))
            .plusSeconds(1);
    try {
      ProxyLink link =
          dialer.dial().toCompletableFuture().get(timeout.toNanos(), TimeUnit.NANOSECONDS);
      String took = "completed in %.1f ms".formatted((System.nanoTime() - startNs) / NS_PER_MS);
      if (udpFailure.isPresent()) {
        ok(
            "udp_reach",
            "no Version Negotiation response, but the server responded to the handshake",
            "the UDP port is reachable");
      }
      ok("handshake", took, "the proxy's certificate is verified");
      return Optional.of(link);
    } catch (ExecutionException e) {
      reportDialFailure(DialException.stage(e), DialException.reason(e), udpFailure);
    } catch (TimeoutException _) {
      reportDialFailure(
          Optional.empty(),
          "the handshake timed out after " + timeout.toSeconds() + " s",
          udpFailure);
    }
    return Optional.empty();
  }

  private void reportDialFailure(
      Optional<DialException.Stage> stage, String reason, Optional<Finding> udpFailure) {
    boolean failedAtSettings = stage.filter(DialException.Stage.SETTINGS::equals).isPresent();
    if (udpFailure.isPresent() && !failedAtSettings) {
      // Without any UDP response, the failed handshake adds no information.
      findings.accept(udpFailure.get());
      return;
    }
    if (failedAtSettings) {
      ok("handshake", "done", "the proxy's certificate is verified");
      findings.accept(
          finding(
              "settings",
              failureState,
              reason,
              "the server does not support tunnels over " + version.label(),
              Remedy.advice(
                  "enable Extended CONNECT on the proxy (SETTINGS_ENABLE_CONNECT_PROTOCOL)"),
              Remedy.advice("check that --proxy points to a MASQUE proxy")));
      return;
    }
    findings.accept(
        finding(
            "handshake",
            failureState,
            reason,
            "no connection over " + version.label(),
            handshakeRemedy(reason)));
  }

  private Remedy handshakeRemedy(String reason) {
    String message = reason.toLowerCase(Locale.ROOT);
    if (message.startsWith("http proxy")) {
      return Remedy.advice(
          "check the address and password in HTTPS_PROXY, and that it permits CONNECT to port "
              + options.template().port()
              + "; NO_PROXY bypasses it");
    }
    if (message.contains("certificate required") || message.contains("0x174")) {
      return Remedy.advice(
          "the proxy requires a client certificate (mTLS): set --cert FILE --key FILE");
    }
    if (message.contains("pinned")) {
      return Remedy.advice("if the proxy's key was rotated, set --proxy-key to the new key");
    }
    boolean isCertificateError =
        message.contains("cert")
            || message.contains("pkix")
            || message.contains("subject alternative");
    if (isCertificateError && options.template().host().indexOf('_') >= 0) {
      return Remedy.advice(
          "use the proxy's IP address or a host name without _, such as a network alias: TLS rejects names with underscores");
    }
    return isCertificateError
        ? Remedy.advice(
            "trust the proxy with --ca FILE or --proxy-key HEX, and use a host name in its certificate; 'vexor proxy' prints the CA file and the names at start-up, and --cert-name adds more")
        : Remedy.advice(
            "check the proxy's log, and that it serves " + version.label() + " on this port");
  }

  private boolean checkTunnel(ProxyLink link, Optional<Integer> pathBytes)
      throws InterruptedException {
    UdpTarget target = echo.orElse(ProbeRequest.NO_TARGET);
    RequestHead head =
        RequestHead.connectUdp(
            options.template().authority(),
            options.template().path(target),
            options.credentials().fields(true));
    try (TunnelProbe probe = TunnelProbe.request(link, head)) {
      var check = new TunnelCheck(version, failureState, target, echo.isPresent(), findings);
      return check.run(link, probe, pathBytes);
    }
  }

  private void ok(String topic, String fact, String meaning) {
    findings.accept(finding(topic, State.OK, fact, meaning));
  }

  private Finding finding(
      String topic, State state, String fact, String meaning, Remedy... remedies) {
    return Finding.on(version.label(), topic, state, fact, meaning, remedies);
  }
}
