package org.vexor.localnet;

import java.util.Map;

/// The shred counters of a run. A shred sent to four nodes counts four times.
///
/// @param sent broadcast, retransmitted and repaired shreds, and the data shreds that leaders gave
///   their own nodes
/// @param lostByInjection dropped by injected loss or faults
/// @param lostOnTheWay dropped by the kernel or the ports, by reason
/// @param received delivered to receivers
/// @param kept new shreds that were accepted
/// @param duplicates already received
/// @param surplus valid, but for a slot that was already complete
/// @param refused rejected by receivers, by reason
public record ShredTotals(
    long sent,
    long lostByInjection,
    Map<String, Long> lostOnTheWay,
    long received,
    long kept,
    long duplicates,
    long surplus,
    Map<String, Long> refused) {
  public ShredTotals {
    lostOnTheWay = Map.copyOf(lostOnTheWay);
    refused = Map.copyOf(refused);
  }

  /// Returns the number of sent shreds that were counted as neither lost nor received. Negative if
  /// more were received than sent.
  public long unexplainedOnTheWay() {
    return sent - lostByInjection - sum(lostOnTheWay) - received;
  }

  /// Returns the number of received shreds without a counted outcome.
  public long unexplainedAtReceivers() {
    return received - kept - duplicates - surplus - sum(refused);
  }

  public boolean closes() {
    return unexplainedOnTheWay() == 0 && unexplainedAtReceivers() == 0;
  }

  private static long sum(Map<String, Long> counts) {
    return counts.values().stream().mapToLong(Long::longValue).sum();
  }
}
