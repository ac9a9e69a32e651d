package org.vexor.tpu.history;

import java.util.OptionalDouble;
import org.vexor.solana.Pubkey;

/// Delivery statistics of one leader.
///
/// @param sent the number of times that a transaction was written to the leader's connection,
///   including retries
/// @param acknowledged the number of those transmissions that the leader acknowledged
/// @param landed the number of transactions that were sent to the leader and included in one of its
///   blocks
/// @param missed the number of transactions that the leader acknowledged, that stayed pending for a
///   whole slot of it, and that then landed elsewhere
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
    long missed,
    long acknowledgeP50Ns,
    long acknowledgeP99Ns,
    long landP50Ns,
    long landP99Ns,
    LatencyCounts acknowledgeTimes,
    LatencyCounts landTimes) {
  /// Returns the share that the leader included of the transactions that it could have; empty if
  /// there were none.
  public OptionalDouble landingRate() {
    return landed + missed == 0
        ? OptionalDouble.empty()
        : OptionalDouble.of((double) landed / (landed + missed));
  }
}
