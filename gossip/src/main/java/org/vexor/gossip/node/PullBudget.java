package org.vexor.gossip.node;

import java.util.concurrent.TimeUnit;
import org.vexor.base.TokenBucket;
import org.vexor.solana.Pubkey;

/// Rate limits the bytes of pull responses. There is one token bucket per requester ("caller"), and
/// a global one whose rate scales with the number of staked nodes, as in Agave.
final class PullBudget {
  private static final int BYTES_PER_STAKED_NODE_PER_INTERVAL = 1024;
  private static final int INTERVAL_MS = 100;
  private static final int BURST_INTERVALS = 5;

  /// The minimum global allowance per interval. It is the minimum that Agave used until 2023: 5000
  /// bytes for each of two nodes.
  private static final int MIN_BYTES_PER_INTERVAL = 2 * 5000;

  private static final int MAXIMUM_CALLERS = 16_384;

  /// The rate limit per requester. It must cover a requester that sends all its requests (8 of 64
  /// table partitions, twice a second) to this node, as happens in a two-node cluster.
  private static final double CALLER_BYTES_PER_SECOND = 1 << 18;

  private final SenderBudgets<Pubkey> callerBuckets =
      new SenderBudgets<>(
          CALLER_BYTES_PER_SECOND, BURST_INTERVALS * CALLER_BYTES_PER_SECOND, MAXIMUM_CALLERS);
  private final TokenBucket globalBucket = new TokenBucket(0, Integer.MAX_VALUE, 0);

  /// Sets the rate for the current number of staked nodes.
  void resize(int stakedCount) {
    double perInterval =
        Math.max(MIN_BYTES_PER_INTERVAL, (double) BYTES_PER_STAKED_NODE_PER_INTERVAL * stakedCount);
    globalBucket.setRate(perInterval * 1000 / INTERVAL_MS, BURST_INTERVALS * perInterval);
  }

  /// Returns the number of bytes that may be sent to `caller` now.
  int available(Pubkey caller, long nowMs) {
    return (int)
        Math.min(
            globalBucket.available(TimeUnit.MILLISECONDS.toNanos(nowMs)),
            callerBuckets.available(caller, nowMs));
  }

  /// Charges the bytes of a response to both the global bucket and that of `caller`.
  void spend(Pubkey caller, int byteCount, long nowMs) {
    globalBucket.take(byteCount, TimeUnit.MILLISECONDS.toNanos(nowMs));
    callerBuckets.charge(caller, byteCount, nowMs);
  }
}
