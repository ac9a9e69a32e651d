package org.vexor.gossip.node;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.vexor.base.BoundedMaps;
import org.vexor.base.TokenBucket;

/// How much each of many may still ask for: a bucket of tokens for each, that fills with time. A
/// bounded number of them; who was not heard of longest is forgotten, and starts full. One thread.
final class SenderBudgets<K> {
  private final double tokensPerSecond;
  private final double burst;
  private final Map<K, TokenBucket> buckets;

  SenderBudgets(double tokensPerSecond, double burst, int capacity) {
    this.tokensPerSecond = tokensPerSecond;
    this.burst = burst;
    this.buckets = BoundedMaps.lru(capacity);
  }

  /// Whether there is anything left, before it is known what a request costs.
  boolean hasAny(K sender, long nowMs) {
    return bucket(sender, nowMs).available(nanos(nowMs)) > 0;
  }

  /// Takes `cost`, if need be on credit.
  void charge(K sender, double cost, long nowMs) {
    bucket(sender, nowMs).take(cost, nanos(nowMs));
  }

  /// Tokens of a sender now.
  double left(K sender, long nowMs) {
    return Math.max(0, bucket(sender, nowMs).available(nanos(nowMs)));
  }

  private TokenBucket bucket(K sender, long nowMs) {
    TokenBucket bucket = buckets.get(sender);
    if (bucket == null) {
      bucket = new TokenBucket(tokensPerSecond, burst, nanos(nowMs));
      buckets.put(sender, bucket);
    }
    return bucket;
  }

  private static long nanos(long ms) {
    return TimeUnit.MILLISECONDS.toNanos(ms);
  }
}
