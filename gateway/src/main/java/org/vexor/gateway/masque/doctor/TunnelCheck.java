package org.vexor.gateway.masque.doctor;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.vexor.gateway.masque.RefusalCause;
import org.vexor.gateway.masque.doctor.TunnelProbe.Answer;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.link.PathMtu;
import org.vexor.masque.link.ProxyLink;
import org.vexor.masque.uri.UdpTarget;
import org.vexor.packet.doctor.Finding;
import org.vexor.packet.doctor.Remedy;
import org.vexor.packet.doctor.State;

/// The checks on an established connection: SETTINGS, tunnel, echo and path MTU.
final class TunnelCheck {
  /// Exceeds the proxy's DNS timeout.
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(6);

  /// The minimum size of QUIC Initial packets (RFC 9000 §14.1).
  private static final int INNER_QUIC_BYTES = 1_200;

  /// The packet size of Chrome and quiche without path MTU discovery.
  private static final int COMMON_QUIC_BYTES = 1_350;

  private static final int ECHO_BYTES = 16;
  private static final double NS_PER_MS = 1e6;

  private static final int BAD_REQUEST = 400;
  private static final int NOT_FOUND = 404;
  private static final int NOT_ALLOWED = 405;
  private static final int NOT_IMPLEMENTED = 501;
  private static final int UNAVAILABLE = 503;

  private final HttpVersion version;
  private final State failureState;
  private final UdpTarget target;
  private final boolean isEchoTarget;
  private final Consumer<Finding> findings;

  /// @param failureState the state that a failure is reported with
  /// @param isEchoTarget whether the target is an echo server rather than an unassigned address
  TunnelCheck(
      HttpVersion version,
      State failureState,
      UdpTarget target,
      boolean isEchoTarget,
      Consumer<Finding> findings) {
    this.version = version;
    this.failureState = failureState;
    this.target = target;
    this.isEchoTarget = isEchoTarget;
    this.findings = findings;
  }

  /// Runs the checks, and returns whether tunnels work.
  ///
  /// @param pathBytes the largest packet that is known to reach the proxy
  boolean run(ProxyLink link, TunnelProbe probe, Optional<Integer> pathBytes)
      throws InterruptedException {
    return switch (probe.answer(RESPONSE_TIMEOUT)) {
      case Answer.Failed(String reason) -> {
        report(
            "tunnel",
            failureState,
            "CONNECT-UDP: " + reason,
            "UDP cannot be tunneled",
            templateRemedy());
        yield false;
      }
      case Answer.Answered answered -> {
        settings(answered.datagrams());
        boolean works = answered.head().isSuccess() ? granted(probe, answered) : refused(answered);
        if (works && answered.datagrams()) {
          pathMtu(link, probe, pathBytes);
        }
        yield works;
      }
    };
  }

  private void settings(boolean datagrams) {
    if (version == HttpVersion.HTTP_1_1) {
      return; // HTTP/1.1 has no SETTINGS
    }
    if (version == HttpVersion.HTTP_2) {
      report("settings", State.OK, "Extended CONNECT", "UDP tunnels are supported");
    } else if (datagrams) {
      report(
          "settings",
          State.OK,
          "Extended CONNECT, datagrams",
          "UDP tunnels are supported, without head-of-line blocking");
    } else {
      report(
          "settings",
          State.WARN,
          "Extended CONNECT, no datagrams",
          "payloads are sent as capsules on a stream, so packet loss causes head-of-line blocking",
          Remedy.advice(
              "enable HTTP datagrams on the proxy (SETTINGS_H3_DATAGRAM and max_datagram_frame_size)"));
    }
  }

  private boolean granted(TunnelProbe probe, Answer.Answered answered) throws InterruptedException {
    Optional<String> obstacle = answered.head().capsuleProtocolError();
    if (obstacle.isPresent()) {
      report(
          "tunnel",
          failureState,
          obstacle.get(),
          "the proxy's response does not establish a tunnel",
          templateRemedy());
      return false;
    }
    report(
        "tunnel",
        State.OK,
        "CONNECT-UDP to %s accepted in %.1f ms".formatted(target, answered.tookNs() / NS_PER_MS),
        "the proxy accepts this client");
    return !isEchoTarget || echo(probe);
  }

  private boolean refused(Answer.Answered answered) {
    var refusal = new TunnelState.Refused(answered.head().status(), answered.head().proxyStatus());
    RefusalCause meaning = RefusalCause.of(refusal.status(), refusal.proxyStatus());
    if (meaning == RefusalCause.DESTINATION && !isEchoTarget) {
      report(
          "tunnel",
          State.OK,
          refusal.reason(),
          "the proxy accepts this client; as expected, it refuses the unassigned test address "
              + target);
      return true;
    }
    Remedy remedy =
        switch (meaning) {
          case CREDENTIALS -> Remedy.advice("set valid proxy credentials: --auth FILE");
          case DESTINATION ->
              Remedy.advice("allow the target on the proxy, or choose another one with --echo");
          case OTHER -> remedy(refusal.status());
        };
    report("tunnel", failureState, refusal.reason(), "UDP cannot be tunneled", remedy);
    return false;
  }

  private static Remedy remedy(int status) {
    return switch (status) {
      case BAD_REQUEST, NOT_FOUND, NOT_ALLOWED, NOT_IMPLEMENTED -> templateRemedy();
      case UNAVAILABLE -> Remedy.advice("raise the limit that the proxy reports, or retry later");
      default -> Remedy.advice("check the proxy's log");
    };
  }

  private static Remedy templateRemedy() {
    return Remedy.advice("if the proxy uses a custom URI template, pass it as --proxy");
  }

  private boolean echo(TunnelProbe probe) throws InterruptedException {
    Optional<Long> tookNs = probe.echo(ECHO_BYTES);
    if (tookNs.isPresent()) {
      report(
          "echo",
          State.OK,
          "%s responds in %.1f ms".formatted(target, tookNs.get() / NS_PER_MS),
          "UDP passes through the proxy in both directions");
    } else {
      report(
          "echo",
          failureState,
          "no echo response from " + target,
          "UDP is dropped at or behind the proxy, or the target is not an echo server",
          Remedy.advice(
              "test the echo server without the proxy, then check the proxy's drop counters"));
    }
    return tookNs.isPresent();
  }

  private void pathMtu(ProxyLink link, TunnelProbe probe, Optional<Integer> pathBytes)
      throws InterruptedException {
    int largest = PathMtu.discover(link, PathMtu.BOUND_SOLANA_BYTES).toCompletableFuture().join();
    String reach = pathBytes.map(", packets of %d bytes reach the proxy"::formatted).orElse("");
    if (!isEchoTarget) {
      reportMtu(largest, "payloads of %d bytes fit".formatted(largest) + reach);
      return;
    }
    int largestEchoed = probe.findLargestEcho(ECHO_BYTES, largest);
    String fact =
        largestEchoed == largest
            ? "payloads of %d bytes pass in both directions".formatted(largestEchoed)
            : "maximum payload: %d bytes outbound, %d inbound".formatted(largest, largestEchoed);
    reportMtu(Math.min(largestEchoed, largest), fact + reach);
  }

  private void reportMtu(int payloadBytes, String fact) {
    if (payloadBytes < INNER_QUIC_BYTES) {
      report(
          "path_mtu",
          State.WARN,
          fact,
          "QUIC cannot connect through the tunnel: its Initial packets need 1200 bytes",
          Remedy.advice(
              "raise the path MTU and the proxy's packet size to allow packets of 1350 bytes"));
    } else if (payloadBytes < PathMtu.BOUND_SOLANA_BYTES) {
      report(
          "path_mtu",
          State.WARN,
          fact,
          "the path MTU is too small for shreds, which need %d bytes on a bound port"
              .formatted(PathMtu.BOUND_SOLANA_BYTES),
          Remedy.advice("raise the path MTU to 1350, or let the node fall back to HTTP/2"));
    } else if (payloadBytes < COMMON_QUIC_BYTES) {
      report(
          "path_mtu",
          State.OK,
          fact,
          "QUIC can connect through the tunnel; clients that send 1350-byte packets, such as Chrome, need a larger path MTU (Vexor's proxy probes up to packet_bytes)");
    } else {
      report("path_mtu", State.OK, fact, "the tunnel can carry QUIC");
    }
  }

  private void report(String topic, State state, String fact, String meaning, Remedy... remedies) {
    findings.accept(Finding.on(version.label(), topic, state, fact, meaning, remedies));
  }
}
