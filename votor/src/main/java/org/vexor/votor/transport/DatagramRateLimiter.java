package org.vexor.votor.transport;

import org.vexor.base.TokenBucket;

/// Enforces the datagram rate limit of one inbound connection. Not thread-safe.
final class DatagramRateLimiter {
  /// The rate limit, which is enough for the regular messages of each slot plus retransmissions.
  private static final int PER_SECOND = 50;

  /// The size of the budget for dropped datagrams, in seconds of traffic at the rate limit. The
  /// budget refills at that rate, and the connection is closed when it is overdrawn.
  private static final int FLOOD_SECONDS = 10;

  private final TokenBucket accepted;
  private final TokenBucket dropped;

  /// The action to take for a datagram.
  enum Action {
    ACCEPT,
    DROP,
    CLOSE
  }

  DatagramRateLimiter(long nowNs) {
    accepted = new TokenBucket(PER_SECOND, PER_SECOND, nowNs);
    dropped = new TokenBucket(PER_SECOND, FLOOD_SECONDS * PER_SECOND, nowNs);
  }

  Action onDatagram(long nowNs) {
    if (accepted.tryTake(1, nowNs)) {
      return Action.ACCEPT;
    }
    dropped.take(1, nowNs);
    return dropped.available(nowNs) < 0 ? Action.CLOSE : Action.DROP;
  }
}
