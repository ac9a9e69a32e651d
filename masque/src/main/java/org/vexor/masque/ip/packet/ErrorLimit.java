package org.vexor.masque.ip.packet;

import org.vexor.base.TokenBucket;

/// How many errors may be told in a while (RFC 1812 §4.3.2.8, RFC 4443 §2.4). One thread.
public final class ErrorLimit {
  private static final int BURST = 50;
  private static final int PER_SECOND = 100;

  private final TokenBucket bucket;

  /// @param nowNs as System.nanoTime
  public ErrorLimit(long nowNs) {
    bucket = new TokenBucket(PER_SECOND, BURST, nowNs);
  }

  /// Whether one more may be told: 50 at once, a hundred a second.
  public boolean take(long nowNs) {
    return bucket.tryTake(1, nowNs);
  }
}
