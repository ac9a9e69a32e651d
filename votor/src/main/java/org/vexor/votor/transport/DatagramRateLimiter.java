package org.vexor.votor.transport;

import org.vexor.base.TokenBucket;

/// Enforces the datagram rate limit of one inbound connection. Not thread-safe.
final class DatagramRateLimiter {
  /// The rate limit, which is enough for the regular messages of each slot plus retransmissions.
  private static final int DATAGRAMS_PER_SECOND = 50;

  /// The size of the budget for dropped datagrams, in seconds of traffic at the rate limit. The
  /// budget refills at that rate, and the connection is closed when it is overdrawn.
  private static final int DROP_BUDGET_SECONDS = 10;

  private final TokenBucket acceptBudget;
  private final TokenBucket dropBudget;

  /// The action to take for a datagram.
  enum Action {
    ACCEPT,
    DROP,
    CLOSE
  }

  DatagramRateLimiter(long nowNs) {
    acceptBudget = new TokenBucket(DATAGRAMS_PER_SECOND, DATAGRAMS_PER_SECOND, nowNs);
    dropBudget =
        new TokenBucket(DATAGRAMS_PER_SECOND, DROP_BUDGET_SECONDS * DATAGRAMS_PER_SECOND, nowNs);
  }

  Action onDatagram(long nowNs) {
    if (acceptBudget.tryTake(1, nowNs)) {
      return Action.ACCEPT;
    }
    dropBudget.take(1, nowNs);
    return dropBudget.available(nowNs) < 0 ? Action.CLOSE : Action.DROP;
  }
}
