package org.vexor.gossip.node;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.vexor.base.BoundedMaps;
import org.vexor.base.TokenBucket;

/// A token bucket per sender. At capacity, the least recently seen sender is evicted; if that
/// sender is seen again, it starts with a full bucket. Not thread-safe.
final class SenderBudgets<K> {
  private final double tokensPerSecond;
  private final double burst;
  private final Map<K, TokenBucket> buckets;

  SenderBudgets(double tokensPerSecond, double burst, int capacity) {
    this.tokensPerSecond = tokensPerSecond;
    this.burst = burst;
    this.buckets = BoundedMaps.lru(capacity);
  }

  /// Returns whether the sender has any tokens, for use before the cost of a request is known.
  boolean hasTokens(K sender, long nowMs) {
    return bucket(sender, nowMs).available(nanos(nowMs)) > 0;
  }

  /// Takes `cost` tokens; the balance may go negative.
  void charge(K sender, double cost, long nowMs) {
    bucket(sender, nowMs).take(cost, nanos(nowMs));
  }

  /// Returns the sender's available tokens, at least 0.
  double available(K sender, long nowMs) {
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
