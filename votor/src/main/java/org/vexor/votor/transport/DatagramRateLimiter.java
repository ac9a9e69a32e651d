package org.vexor.votor.transport;

import org.vexor.base.TokenBucket;

/// The datagram rate limit of one inbound connection. Not thread-safe.
final class DatagramRateLimiter {
  /// Enough for the regular messages of each slot plus retransmissions.
  private static final int PER_SECOND = 50;

  /// The connection is closed once the excess amounts to this many seconds of allowance.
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
