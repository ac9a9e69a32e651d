package org.vexor.quic.admission;

import java.time.Duration;
import org.apiguardian.api.API;

/// The connection limits of a server. In the per-address limits, an address is an IPv4 address or
/// an IPv6 /64 prefix, because one client usually controls a whole /64.
///
/// @param connections the maximum number of established connections
/// @param connectionsPerAddress the maximum number of established connections from one address
/// @param handshakes the maximum number of handshakes in progress
/// @param handshakesPerAddress the maximum number of handshakes in progress from one address
/// @param handshakeTimeout the time allowed for a handshake
/// @param newPerMinutePerAddress the maximum number of new handshakes per minute from one address
/// @param newPerSecond the maximum number of new handshakes per second from all addresses
/// @param retry when clients must validate their address with a Retry
/// @param tokenLifetime how long a Retry token is valid
@API(status = API.Status.STABLE)
public record ConnectionLimits(
    int connections,
    int connectionsPerAddress,
    int handshakes,
    int handshakesPerAddress,
    Duration handshakeTimeout,
    int newPerMinutePerAddress,
    int newPerSecond,
    RetryPolicy retry,
    Duration tokenLifetime) {
  /// The native and heap memory that one incomplete handshake occupies, rounded up from the value
  /// that `AdmissionTest` measures.
  public static final long HANDSHAKE_BYTES = 128 * 1024;

  /// The default limits: 8 connections per address and 4,000 in total, as in the Agave validator,
  /// and no rate limits.
  public static final ConnectionLimits DEFAULT =
      new ConnectionLimits(
          4_000,
          8,
          1_000,
          32,
          Duration.ofSeconds(2),
          Integer.MAX_VALUE,
          Integer.MAX_VALUE,
          RetryPolicy.UNDER_LOAD,
          Duration.ofSeconds(5));

  public ConnectionLimits {
    if (connections < 1
        || connectionsPerAddress < 1
        || handshakes < 1
        || handshakesPerAddress < 1
        || newPerMinutePerAddress < 1
        || newPerSecond < 1
        || handshakeTimeout.isNegative()
        || handshakeTimeout.isZero()
        || tokenLifetime.isNegative()
        || tokenLifetime.isZero()) {
      throw new IllegalArgumentException("connection limits and timeouts must be positive");
    }
  }

  /// Returns a copy that limits concurrent handshakes to as many as fit into `bytes` of memory, but
  /// at least one. The per-address limit is lowered to the same number if it is higher.
  public ConnectionLimits withHandshakeMemory(long bytes) {
    int maxHandshakes = Math.toIntExact(Math.max(1, bytes / HANDSHAKE_BYTES));
    return withHandshakes(maxHandshakes, Math.min(handshakesPerAddress, maxHandshakes));
  }

  public ConnectionLimits withHandshakes(int total, int perAddress) {
    return new ConnectionLimits(
        connections,
        connectionsPerAddress,
        total,
        perAddress,
        handshakeTimeout,
        newPerMinutePerAddress,
        newPerSecond,
        retry,
        tokenLifetime);
  }

  public ConnectionLimits withConnections(int total, int perAddress) {
    return new ConnectionLimits(
        total,
        perAddress,
        handshakes,
        handshakesPerAddress,
        handshakeTimeout,
        newPerMinutePerAddress,
        newPerSecond,
        retry,
        tokenLifetime);
  }

  /// Returns a copy with new rate limits for new handshakes.
  public ConnectionLimits withRates(int perMinutePerAddress, int totalPerSecond) {
    return new ConnectionLimits(
        connections,
        connectionsPerAddress,
        handshakes,
        handshakesPerAddress,
        handshakeTimeout,
        perMinutePerAddress,
        totalPerSecond,
        retry,
        tokenLifetime);
  }

  public ConnectionLimits withHandshakeTimeout(Duration timeout) {
    return new ConnectionLimits(
        connections,
        connectionsPerAddress,
        handshakes,
        handshakesPerAddress,
        timeout,
        newPerMinutePerAddress,
        newPerSecond,
        retry,
        tokenLifetime);
  }

  public ConnectionLimits withRetry(RetryPolicy policy) {
    return new ConnectionLimits(
        connections,
        connectionsPerAddress,
        handshakes,
        handshakesPerAddress,
        handshakeTimeout,
        newPerMinutePerAddress,
        newPerSecond,
        policy,
        tokenLifetime);
  }
}
