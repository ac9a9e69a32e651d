package org.vexor.masque.client;

import java.time.Duration;
import java.util.List;

/// The client's timeouts and intervals.
///
/// @param handshake the timeout of a handshake, and of the proxy's SETTINGS; a lossy satellite link
///   takes seconds
/// @param headStart how long HTTP/3 is tried before TCP, once its port and keys are ready
/// @param firstPause the initial retry backoff, which doubles with each failure
/// @param longestPause the maximum backoff between connection attempts
/// @param longestRefusalPause the maximum backoff for a tunnel that the proxy refuses
/// @param returnInterval between attempts to return to HTTP/3 after a fallback
/// @param probeInterval between liveness probes
/// @param deadAfter the silence after which another connection is opened; TCP tunnels cannot move,
///   and wait for the transport's own timeout
public record ClientTimes(
    Duration handshake,
    Duration headStart,
    Duration firstPause,
    Duration longestPause,
    Duration longestRefusalPause,
    Duration returnInterval,
    Duration probeInterval,
    Duration deadAfter) {
  /// Detects a dead proxy within 2 s, and its return within 1 s.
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
    for (Duration each :
        List.of(
            handshake,
            firstPause,
            longestPause,
            longestRefusalPause,
            returnInterval,
            probeInterval,
            deadAfter)) {
      if (each.isNegative() || each.isZero()) {
        throw new IllegalArgumentException("client timeouts must be positive, got " + each);
      }
    }
  }

  /// A copy with other timings for the race between HTTP versions.
  public ClientTimes withRace(Duration newHandshake, Duration newHeadStart, Duration newReturn) {
    return new ClientTimes(
        newHandshake,
        newHeadStart,
        firstPause,
        longestPause,
        longestRefusalPause,
        newReturn,
        probeInterval,
        deadAfter);
  }
}
