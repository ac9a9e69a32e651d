package org.vexor.masque.ip.packet;

import org.vexor.base.TokenBucket;

/// The rate limit for ICMP errors (RFC 1812 §4.3.2.8, RFC 4443 §2.4). Not thread-safe.
public final class ErrorLimit {
  private static final int BURST = 50;
  private static final int PER_SECOND = 100;

  private final TokenBucket bucket;

  /// @param nowNs from `System.nanoTime`
  public ErrorLimit(long nowNs) {
    bucket = new TokenBucket(PER_SECOND, BURST, nowNs);
  }

  /// Takes a permit: 100 a second, with a burst of 50.
  public boolean take(long nowNs) {
    return bucket.tryTake(1, nowNs);
  }
}
