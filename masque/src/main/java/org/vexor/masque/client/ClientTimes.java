package org.vexor.masque.client;

import java.time.Duration;
import java.util.List;

/// The client's timeouts and intervals.
///
/// @param handshake the timeout for a handshake and for the arrival of the proxy's SETTINGS frame;
///   on a lossy satellite link these take seconds
/// @param headStart how long HTTP/3 is tried alone before a TCP connection is tried as well,
///   counted from when the UDP socket and TLS keys are ready
/// @param firstPause the initial backoff after a failed connection attempt or a lost tunnel; the
///   backoff doubles with each further failure
/// @param longestPause the maximum of that backoff; also the initial backoff for a tunnel that the
///   proxy refuses
/// @param longestRefusalPause the maximum backoff for a tunnel that the proxy refuses
/// @param returnInterval the interval between attempts to return to HTTP/3 after a fallback to TCP
/// @param probeInterval the interval between liveness probes
/// @param deadAfter how long the proxy may be unresponsive before a replacement connection is
///   opened. TCP tunnels cannot migrate, so they stay on the old connection until it recovers or
///   times out.
public record ClientTimes(
    Duration handshake,
    Duration headStart,
    Duration firstPause,
    Duration longestPause,
    Duration longestRefusalPause,
    Duration returnInterval,
    Duration probeInterval,
    Duration deadAfter) {
  /// The defaults, which detect an unresponsive proxy in about 2 s, and back off for at most 1 s
  /// between connection attempts.
  public static final ClientTimes DEFAULT =
      new ClientTimes(
          Duration.ofSeconds(10),
          Duration.ofMillis(250),
          Duration.ofMillis(100),
          Duration.ofSeconds(1),
          Duration.ofSeconds(30),
          Duration.ofSeconds(5),
          Duration.ofMillis(500),
          Duration.ofSeconds(2));

  public ClientTimes {
    for (Duration duration :
        List.of(
            handshake,
            firstPause,
            longestPause,
            longestRefusalPause,
            returnInterval,
            probeInterval,
            deadAfter)) {
      if (duration.isNegative() || duration.isZero()) {
        throw new IllegalArgumentException("client timeouts must be positive, got " + duration);
      }
    }
  }

  /// Returns a copy with new values for `handshake`, `headStart` and `returnInterval`, which govern
  /// the choice between HTTP versions.
  public ClientTimes withRace(
      Duration newHandshake, Duration newHeadStart, Duration newReturnInterval) {
    return new ClientTimes(
        newHandshake,
        newHeadStart,
        firstPause,
        longestPause,
        longestRefusalPause,
        newReturnInterval,
        probeInterval,
        deadAfter);
  }
}
