package org.vexor.masque.client;

import java.time.Duration;
import java.util.List;
import org.apiguardian.api.API;

/// The client's timeouts and intervals.
///
/// @param handshake the timeout for a handshake and for the arrival of the proxy's SETTINGS frame;
///   on a lossy satellite link these take seconds
/// @param tcpFallbackDelay how long HTTP/3 is tried alone before a TCP connection is tried as well,
///   counted from when the UDP socket and TLS keys are ready
/// @param initialBackoff the initial backoff after a failed connection attempt or a lost tunnel;
///   the backoff doubles with each further failure
/// @param maxBackoff the maximum of that backoff; also the initial backoff for a tunnel that the
///   proxy refuses
/// @param maxRefusalBackoff the maximum backoff for a tunnel that the proxy refuses
/// @param http3RetryInterval the interval between attempts to return to HTTP/3 after a fallback to
///   TCP
/// @param probeInterval the interval between liveness probes
/// @param livenessTimeout how long the proxy may be unresponsive before a replacement connection is
///   opened. TCP tunnels cannot migrate, so they stay on the old connection until it recovers or
///   times out. It is also the initial time for which HTTP/3 must respond before it replaces a
///   fallback.
@API(status = API.Status.STABLE)
public record ClientTimeouts(
    Duration handshake,
    Duration tcpFallbackDelay,
    Duration initialBackoff,
    Duration maxBackoff,
    Duration maxRefusalBackoff,
    Duration http3RetryInterval,
    Duration probeInterval,
    Duration livenessTimeout) {
  /// The defaults, which detect an unresponsive proxy in about 2 s, and back off for at most 1 s
  /// between connection attempts.
  public static final ClientTimeouts DEFAULT =
      new ClientTimeouts(
          Duration.ofSeconds(10),
          Duration.ofMillis(250),
          Duration.ofMillis(100),
          Duration.ofSeconds(1),
          Duration.ofSeconds(30),
          Duration.ofSeconds(5),
          Duration.ofMillis(500),
          Duration.ofSeconds(2));

  public ClientTimeouts {
    for (Duration duration :
        List.of(
            handshake,
            initialBackoff,
            maxBackoff,
            maxRefusalBackoff,
            http3RetryInterval,
            probeInterval,
            livenessTimeout)) {
      if (duration.isNegative() || duration.isZero()) {
        throw new IllegalArgumentException("client timeouts must be positive, got " + duration);
      }
    }
  }

  /// Returns a copy with new values for `handshake`, `tcpFallbackDelay` and `http3RetryInterval`,
  /// which govern the choice between HTTP versions.
  public ClientTimeouts withFallback(
      Duration newHandshake, Duration newTcpFallbackDelay, Duration newHttp3RetryInterval) {
    return new ClientTimeouts(
        newHandshake,
        newTcpFallbackDelay,
        initialBackoff,
        maxBackoff,
        maxRefusalBackoff,
        newHttp3RetryInterval,
        probeInterval,
        livenessTimeout);
  }
}
