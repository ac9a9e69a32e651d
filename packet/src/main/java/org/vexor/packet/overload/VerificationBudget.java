package org.vexor.packet.overload;

import java.util.Arrays;

/// A rate limit on *wasted* signature checks; useful ones are free.
///
/// There are four token buckets. Every packet may use the common one. When that is empty a packet
/// needs one that a flood has more trouble draining: for sources that delivered useful packets, for
/// sources that have not failed yet, or for packets that the caller prioritises. Not thread-safe.
public final class VerificationBudget {
  private static final long SECOND_NS = 1_000_000_000L;

  /// Short enough that receive buffers outlast the checks at the start of a flood.
  private static final long BURST_NS = SECOND_NS / 4;

  private static final int COMMON = 0;
  private static final int PROVEN = 1;
  private static final int UNKNOWN = 2;
  private static final int PRIORITY = 3;

  private final long[] emptyAtNs = new long[PRIORITY + 1];
  private final long costNs;
  private final SourceScores scores;
  private int admittedBy;

  /// @param wastedPerSecond the rate of each bucket
  /// @param nowNs monotonic time; also seeds the table's hash
  public VerificationBudget(int wastedPerSecond, long nowNs) {
    if (wastedPerSecond < 1) {
      throw new IllegalArgumentException("wastedPerSecond must be positive: " + wastedPerSecond);
    }
    costNs = SECOND_NS / wastedPerSecond;
    scores = new SourceScores(nowNs);
    Arrays.fill(emptyAtNs, nowNs - BURST_NS);
  }

  /// Whether a packet from this [SourceKey] may be verified now.
  public boolean admits(long source, long nowNs) {
    if (hasToken(COMMON, nowNs)) {
      return true;
    }
    int score = scores.of(source);
    return (score > 0 && hasToken(PROVEN, nowNs)) || (score >= 0 && hasToken(UNKNOWN, nowNs));
  }

  /// Whether a packet may be verified that is likely to be valid whatever its source address.
  public boolean admitsPriority(long nowNs) {
    return hasToken(PRIORITY, nowNs);
  }

  /// Positive for a source with useful packets, negative for one with bad ones, 0 when unknown.
  public int score(long source) {
    return scores.of(source);
  }

  /// Records a bad packet without charging for it, for callers that verify asynchronously.
  public void failed(long source) {
    scores.lower(source);
  }

  /// Records a packet that was valid and new.
  public void useful(long source) {
    scores.raise(source);
  }

  /// Charges for the packet admitted last, which caused `checks` useless signature checks.
  public void wasted(long source, int checks) {
    emptyAtNs[admittedBy] += checks * costNs;
    scores.lower(source);
  }

  private boolean hasToken(int bucket, long nowNs) {
    admittedBy = bucket;
    if (nowNs - emptyAtNs[bucket] > BURST_NS) {
      emptyAtNs[bucket] = nowNs - BURST_NS;
    }
    return nowNs - emptyAtNs[bucket] > 0;
  }
}
