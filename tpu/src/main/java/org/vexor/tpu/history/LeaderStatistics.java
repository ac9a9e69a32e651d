package org.vexor.tpu.history;

import org.vexor.solana.Pubkey;

/// Delivery statistics of one leader.
///
/// @param sent the number of transactions written to the leader's connection
/// @param acknowledged the number of transactions that the leader acknowledged
/// @param landed the number of transactions sent to the leader that landed in its own blocks
/// @param acknowledgeP50Ns the median time from queueing to acknowledgement
/// @param acknowledgeP99Ns the 99th percentile of that time
/// @param landP50Ns the median time from acceptance to inclusion in the leader's block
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
  /// The ratio of landed to sent transactions; 0 if none was sent. A transaction counts as sent for
  /// every leader that it went to, so ratios below 1 are normal.
  public double landingRate() {
    return sent == 0 ? 0 : (double) landed / sent;
  }
}
