package org.vexor.masque.proxy.limit;

import java.time.Duration;

/// The limits of a proxy.
///
/// @param tunnels open tunnels of all types
/// @param tunnelsPerClient open tunnels of one client
/// @param streamsPerConnection concurrent requests on one connection
/// @param connections HTTP connections in total
/// @param connectionsPerAddress HTTP connections from one address
/// @param datagramsPerSecond a client's rate limit, both directions together; 0 for none
/// @param bytesPerSecond likewise, in bytes
/// @param unanswered datagrams that may be sent to a target before its first response, which limits
///   floods; 0 for no limit
/// @param earlyDatagrams buffered per tunnel while its target is resolved
/// @param lookUps concurrent DNS lookups
/// @param lookUpTime the DNS timeout
/// @param connectTime the TCP connect timeout
/// @param silenceTime how long a client may leave probes unacknowledged; ICMP port unreachable
///   disconnects it at once
/// @param idleTime the idle timeout of a UDP tunnel; at least two minutes (RFC 9298 §3.1)
public record ProxyLimits(
    int tunnels,
    int tunnelsPerClient,
    int streamsPerConnection,
    int connections,
    int connectionsPerAddress,
    long datagramsPerSecond,
    long bytesPerSecond,
    int unanswered,
    int earlyDatagrams,
    int lookUps,
    Duration lookUpTime,
    Duration connectTime,
    Duration silenceTime,
    Duration idleTime) {
  private static final Duration MIN_IDLE = Duration.ofMinutes(2);
  private static final Duration MIN_SILENCE = Duration.ofSeconds(1);

  /// Sized for a home or a small company: 10,000 tunnels.
  public static final ProxyLimits DEFAULT =
      new ProxyLimits(
          10_000,
          10_000,
          1_000,
          4_000,
          1_000,
          0,
          0,
          0,
          32,
          256,
          Duration.ofSeconds(5),
          Duration.ofSeconds(10),
          Duration.ofSeconds(30),
          Duration.ofMinutes(5));

  public ProxyLimits {
    requirePositive("tunnels", tunnels);
    requirePositive("tunnels_per_client", tunnelsPerClient);
    requirePositive("streams_per_connection", streamsPerConnection);
    requirePositive("connections", connections);
    requirePositive("connections_per_address", connectionsPerAddress);
    requirePositive("look_ups", lookUps);
    requirePositive("look_up_seconds", lookUpTime.toNanos());
    requirePositive("connect_seconds", connectTime.toNanos());
    if (silenceTime.compareTo(MIN_SILENCE) < 0) {
      throw new IllegalArgumentException(
          "silence_seconds: "
              + silenceTime.toMillis()
              + " ms is too short: the minimum is one second");
    }
    if (datagramsPerSecond < 0 || bytesPerSecond < 0 || unanswered < 0 || earlyDatagrams < 0) {
      throw new IllegalArgumentException("rates and counts cannot be negative");
    }
    if (idleTime.compareTo(MIN_IDLE) < 0) {
      throw new IllegalArgumentException(
          "idle_seconds: " + idleTime.toSeconds() + " s is below the minimum of 120 s (RFC 9298)");
    }
  }

  private static void requirePositive(String name, long value) {
    if (value < 1) {
      throw new IllegalArgumentException(name + " must be positive, not " + value);
    }
  }

  public ProxyLimits withTunnels(int inTotal, int perClient) {
    return new ProxyLimits(
        inTotal,
        perClient,
        streamsPerConnection,
        connections,
        connectionsPerAddress,
        datagramsPerSecond,
        bytesPerSecond,
        unanswered,
        earlyDatagrams,
        lookUps,
        lookUpTime,
        connectTime,
        silenceTime,
        idleTime);
  }

  public ProxyLimits withRates(long datagrams, long bytes) {
    return new ProxyLimits(
        tunnels,
        tunnelsPerClient,
        streamsPerConnection,
        connections,
        connectionsPerAddress,
        datagrams,
        bytes,
        unanswered,
        earlyDatagrams,
        lookUps,
        lookUpTime,
        connectTime,
        silenceTime,
        idleTime);
  }
}
