package org.vexor.tpu.history;

import org.vexor.solana.Pubkey;

/// Delivery statistics of one leader.
///
/// @param sent the number of times that a transaction was written to the leader's connection,
///   including retries
/// @param acknowledged the number of those transmissions that the leader acknowledged
/// @param landed the number of transactions that were sent to the leader and included in one of its
///   blocks
/// @param acknowledgeP50Ns the median time from queueing to acknowledgement
/// @param acknowledgeP99Ns the 99th percentile of that time
/// @param landP50Ns the median time from submission until the transaction was seen in one of the
///   leader's blocks
/// @param landP99Ns the 99th percentile of that time
/// @param acknowledgeTimes the histogram of times to acknowledgement
/// @param landTimes the histogram of times to inclusion
public record LeaderStatistics(
    Pubkey leader,
    long sent,
    long acknowledged,
    long landed,
    long acknowledgeP50Ns,
    long acknowledgeP99Ns,
    long landP50Ns,
    long landP99Ns,
    LatencyCounts acknowledgeTimes,
    LatencyCounts landTimes) {
  /// Returns `landed` divided by `sent`, or 0 if nothing was sent. A transaction is usually sent to
  /// several leaders and lands with only one, so ratios below 1 are normal.
  public double landingRate() {
    return sent == 0 ? 0 : (double) landed / sent;
  }
}
