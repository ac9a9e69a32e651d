package org.vexor.tpu.server;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/// Measures the total transaction load from staked clients, to decide when each is limited to its
/// stake-weighted share. Thread-safe.
///
/// As in Agave, the load is an exponential moving average over 40 intervals of 5 ms, so that a
/// burst at the start of a slot is not throttled.
final class StakedLoad {
  private static final long INTERVAL_NS = 5_000_000;
  private static final int INTERVALS_PER_SECOND = 200;

  /// The weight of the newest interval in an exponential moving average over 40 intervals.
  private static final double SMOOTHING_FACTOR = 2.0 / (40 + 1);

  /// The fraction of the server's capacity that is reserved for unstaked clients.
  private static final double UNSTAKED_FRACTION = 0.2;

  /// The fraction of the staked clients' capacity at or above which the server counts as saturated.
  private static final double SATURATION_THRESHOLD = 0.95;

  private final double capacityPerInterval;
  private final LongAdder transactionsSinceUpdate = new LongAdder();
  private final AtomicLong updatedNs;
  private volatile double averagePerInterval;

  StakedLoad(int maxTransactionsPerSecond, long nowNs) {
    this.capacityPerInterval =
        maxTransactionsPerSecond * (1 - UNSTAKED_FRACTION) / INTERVALS_PER_SECOND;
    this.updatedNs = new AtomicLong(nowNs);
  }

  void add(int transactions) {
    transactionsSinceUpdate.add(transactions);
  }

  /// Returns whether staked clients must be limited to their shares.
  boolean isSaturated(long nowNs) {
    update(nowNs);
    return averagePerInterval >= SATURATION_THRESHOLD * capacityPerInterval;
  }

  private void update(long nowNs) {
    long lastUpdateNs = updatedNs.get();
    long elapsedIntervals = (nowNs - lastUpdateNs) / INTERVAL_NS;
    if (elapsedIntervals < 1
        || !updatedNs.compareAndSet(lastUpdateNs, lastUpdateNs + elapsedIntervals * INTERVAL_NS)) {
      return;
    }
    double averageAfterOneInterval =
        transactionsSinceUpdate.sumThenReset() * SMOOTHING_FACTOR
            + averagePerInterval * (1 - SMOOTHING_FACTOR);
    averagePerInterval =
        averageAfterOneInterval * Math.pow(1 - SMOOTHING_FACTOR, (double) elapsedIntervals - 1);
  }

  /// Returns how many transactions a client with this fraction of the total stake may send in
  /// `windowNs`; at least one.
  int share(double stakeFraction, long windowNs) {
    double capacityPerWindow = capacityPerInterval * windowNs / INTERVAL_NS;
    return (int) Math.max(1, capacityPerWindow * stakeFraction);
  }
}
