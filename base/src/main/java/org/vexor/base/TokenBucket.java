package org.vexor.base;

/// A rate limit with a burst. It starts full, and may be overdrawn.
public final class TokenBucket {
  private static final double NS_PER_SECOND = 1e9;
  private double perSecond;
  private double capacity;

  /// The tokens in the bucket, scaled by 10^9 so that small integral rates stay exact.
  private double balance;

  private long refilledNs;

  public TokenBucket(double perSecond, double burst, long nowNs) {
    this.perSecond = perSecond;
    capacity = burst * NS_PER_SECOND;
    balance = capacity;
    refilledNs = nowNs;
  }

  /// The tokens in the bucket; negative while it is overdrawn.
  public double available(long nowNs) {
    balance = Math.min(capacity, balance + Math.max(0, nowNs - refilledNs) * perSecond);
    refilledNs = nowNs;
    return balance / NS_PER_SECOND;
  }

  /// Changes the rate and the burst, and keeps the balance.
  public void setRate(double newPerSecond, double burst) {
    perSecond = newPerSecond;
    capacity = burst * NS_PER_SECOND;
  }

  /// Takes tokens if there are enough.
  public boolean tryTake(double tokens, long nowNs) {
    boolean hasEnough = available(nowNs) >= tokens;
    if (hasEnough) {
      balance -= tokens * NS_PER_SECOND;
    }
    return hasEnough;
  }

  /// Takes tokens even if that overdraws the bucket.
  public void take(double tokens, long nowNs) {
    available(nowNs);
    balance -= tokens * NS_PER_SECOND;
  }
}
