package org.vexor.votor.transport;

import org.vexor.base.TokenBucket;

/// What one connection may send. One thread.
final class Budget {
  /// New messages of a slot and old ones that are sent again fit in it.
  private static final int PER_SECOND = 50;

  /// Seconds' worth of excess after which it is no accident.
  private static final int FLOOD_SECONDS = 10;

  private final TokenBucket accepted;
  private final TokenBucket dropped;

  /// What to do with a datagram.
  enum Ruling {
    TAKE,
    DROP,
    CLOSE
  }

  Budget(long nowNs) {
    accepted = new TokenBucket(PER_SECOND, PER_SECOND, nowNs);
    dropped = new TokenBucket(PER_SECOND, FLOOD_SECONDS * PER_SECOND, nowNs);
  }

  Ruling spend(long nowNs) {
    if (accepted.tryTake(1, nowNs)) {
      return Ruling.TAKE;
    }
    dropped.take(1, nowNs);
    return dropped.available(nowNs) < 0 ? Ruling.CLOSE : Ruling.DROP;
  }
}
