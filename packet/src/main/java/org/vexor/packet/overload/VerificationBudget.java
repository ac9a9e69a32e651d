package org.vexor.packet.overload;

import java.util.Arrays;

/// A rate limit on *wasted* signature checks, which are those of invalid or duplicate packets.
/// Checks of useful packets take no tokens. A source is the IP address of a packet's sender,
/// encoded as a [SourceKey].
///
/// There are four token buckets. [#admits] tries the common bucket first, which every source may
/// use. If that is empty, it tries two buckets that a flood cannot drain as easily: the proven
/// bucket if the source's [#score] is positive, and then the neutral bucket if the score is not
/// negative. [#admitsPriority] uses only the priority bucket. Not thread-safe.
public final class VerificationBudget {
  private static final long SECOND_NS = 1_000_000_000L;

  /// The capacity of each bucket, expressed as the time that an empty bucket takes to fill. It is
  /// small enough that the socket receive buffers do not overflow while the first packets of a
  /// flood are verified.
  private static final long BURST_NS = SECOND_NS / 4;

  // The indexes of the four buckets in `emptyAtNs`.
  private static final int COMMON = 0;
  private static final int PROVEN = 1;
  private static final int NEUTRAL = 2;
  private static final int PRIORITY = 3;

  /// For each bucket, the time at which it was empty, or at which it will have repaid its deficit.
  /// A bucket gains one token per `nsPerToken` after that time.
  private final long[] emptyAtNs = new long[PRIORITY + 1];

  private final long nsPerToken;
  private final SourceScores scores;

  /// The bucket that [#hasToken] checked last, which [#wasted] charges.
  private int lastCheckedBucket;

  /// Creates a budget with full buckets.
  ///
  /// @param wastedPerSecond the refill rate of each bucket, in signature checks per second
  /// @param nowNs the monotonic time, which also seeds the hash of the table of source scores
  public VerificationBudget(int wastedPerSecond, long nowNs) {
    if (wastedPerSecond < 1) {
      throw new IllegalArgumentException("wastedPerSecond must be positive: " + wastedPerSecond);
    }
    nsPerToken = SECOND_NS / wastedPerSecond;
    scores = new SourceScores(nowNs);
    Arrays.fill(emptyAtNs, nowNs - BURST_NS);
  }

  /// Returns whether a packet from this source, given as a [SourceKey], may be verified now. Takes
  /// no token: call [#wasted] or [#useful] once the result is known.
  public boolean admits(long source, long nowNs) {
    if (hasToken(COMMON, nowNs)) {
      return true;
    }
    int score = scores.of(source);
    return (score > 0 && hasToken(PROVEN, nowNs)) || (score >= 0 && hasToken(NEUTRAL, nowNs));
  }

  /// Returns whether a priority packet may be verified now. That is a packet which the caller
  /// expects to be valid, whatever its source address.
  public boolean admitsPriority(long nowNs) {
    return hasToken(PRIORITY, nowNs);
  }

  /// Returns the reputation score of a source. Useful packets raise the score and bad ones lower
  /// it; an unknown source has the score 0.
  public int score(long source) {
    return scores.of(source);
  }

  /// Lowers the score of a source after a bad packet, without taking tokens. This is for callers
  /// that verify asynchronously.
  public void failed(long source) {
    scores.lower(source);
  }

  /// Raises the score of a source after a packet that was valid and not a duplicate.
  public void useful(long source) {
    scores.raise(source);
  }

  /// Records that an admitted packet wasted `checks` signature checks. Takes that many tokens from
  /// the bucket that admitted it, and lowers the score of its source. Call it before the next call
  /// of [#admits] or [#admitsPriority].
  public void wasted(long source, int checks) {
    emptyAtNs[lastCheckedBucket] += checks * nsPerToken;
    scores.lower(source);
  }

  /// Caps a bucket at its capacity, and returns whether it holds at least a fraction of a token.
  private boolean hasToken(int bucket, long nowNs) {
    lastCheckedBucket = bucket;
    if (nowNs - emptyAtNs[bucket] > BURST_NS) {
      emptyAtNs[bucket] = nowNs - BURST_NS;
    }
    return nowNs - emptyAtNs[bucket] > 0;
  }
}
