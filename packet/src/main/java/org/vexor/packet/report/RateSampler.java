package org.vexor.packet.report;

import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apiguardian.api.API;
import org.vexor.packet.DropReason;
import org.vexor.packet.TrafficCounters;

/// Computes traffic rates over the last second and the last minute.
///
/// One thread calls [#sample] about once per second. Rates use the time that actually elapsed
/// between samples, and any thread may read them.
@API(status = API.Status.STABLE)
public final class RateSampler {
  private static final long SECOND_NS = 1_000_000_000L;

  /// The number of samples that are kept: 61 samples span 60 one-second intervals.
  private static final int MAX_SAMPLES = 61;

  /// A sample may be taken this much earlier than one second after the previous one, to allow for
  /// timer jitter.
  private static final long TOLERANCE_NS = 100_000_000L;

  private static final DropReason[] REASONS = DropReason.values();

  // The indexes of the counters within a sample. DROPS_BY_REASON starts a range with one counter
  // per reason, and COUNTERS_PER_SAMPLE is the size of a sample.
  private static final int RECEIVED = 0;
  private static final int RECEIVED_BYTES = 1;
  private static final int SENT = 2;
  private static final int SENT_BYTES = 3;
  private static final int DROPS = 4;
  private static final int DROPS_BY_REASON = 5;
  private static final int COUNTERS_PER_SAMPLE = DROPS_BY_REASON + REASONS.length;

  private final TrafficCounters counters;
  private final LongSupplier clockNs;

  /// The time of each sample. This array and [#counts] are ring buffers with the same indexes.
  private final long[] timesNs = new long[MAX_SAMPLES];

  private final long[][] counts = new long[MAX_SAMPLES][COUNTERS_PER_SAMPLE];

  /// The number of samples taken. The newest is at index `sampleCount - 1`, modulo [#MAX_SAMPLES].
  private int sampleCount;

  private volatile LatestRates latestRates =
      new LatestRates(Optional.empty(), Optional.empty(), Map.of());

  private record LatestRates(
      Optional<Rates> second, Optional<Rates> minute, Map<DropReason, Long> minuteDrops) {}

  /// Creates a sampler and takes the first sample.
  ///
  /// @param clockNs a monotonic clock
  public RateSampler(TrafficCounters counters, LongSupplier clockNs) {
    this.counters = counters;
    this.clockNs = clockNs;
    takeSample(clockNs.getAsLong());
  }

  /// Takes a sample if about a second has passed since the last one.
  ///
  /// @return whether a sample was taken
  public boolean sample() {
    long nowNs = clockNs.getAsLong();
    if (nowNs - timesNs[index(sampleCount - 1)] < SECOND_NS - TOLERANCE_NS) {
      return false;
    }
    takeSample(nowNs);
    int newest = index(sampleCount - 1);
    int oldest = index(sampleCount - Math.min(sampleCount, MAX_SAMPLES));
    latestRates =
        new LatestRates(
            Optional.of(ratesBetween(index(sampleCount - 2), newest)),
            Optional.of(ratesBetween(oldest, newest)),
            dropsBetween(oldest, newest));
    return true;
  }

  private void takeSample(long nowNs) {
    int sampleIndex = index(sampleCount);
    timesNs[sampleIndex] = nowNs;
    long[] sampleCounts = counts[sampleIndex];
    sampleCounts[RECEIVED] = counters.received();
    sampleCounts[RECEIVED_BYTES] = counters.receivedBytes();
    sampleCounts[SENT] = counters.sent();
    sampleCounts[SENT_BYTES] = counters.sentBytes();
    sampleCounts[DROPS] = counters.totalDropped();
    for (DropReason reason : REASONS) {
      sampleCounts[DROPS_BY_REASON + reason.ordinal()] = counters.dropped(reason);
    }
    sampleCount++;
  }

  private static int index(int sample) {
    return sample % MAX_SAMPLES;
  }

  /// Returns the rates between the samples at two array indexes.
  private Rates ratesBetween(int from, int to) {
    double seconds = (timesNs[to] - timesNs[from]) / 1e9;
    return new Rates(
        seconds,
        (counts[to][RECEIVED] - counts[from][RECEIVED]) / seconds,
        (counts[to][RECEIVED_BYTES] - counts[from][RECEIVED_BYTES]) * Byte.SIZE / seconds,
        (counts[to][SENT] - counts[from][SENT]) / seconds,
        (counts[to][SENT_BYTES] - counts[from][SENT_BYTES]) * Byte.SIZE / seconds,
        (counts[to][DROPS] - counts[from][DROPS]) / seconds);
  }

  private Map<DropReason, Long> dropsBetween(int from, int to) {
    Map<DropReason, Long> drops = new EnumMap<>(DropReason.class);
    for (DropReason reason : REASONS) {
      int counter = DROPS_BY_REASON + reason.ordinal();
      if (counts[to][counter] > counts[from][counter]) {
        drops.put(reason, counts[to][counter] - counts[from][counter]);
      }
    }
    return Collections.unmodifiableMap(drops);
  }

  /// Returns the non-zero drop counts in the period of [#lastMinute]. Thread-safe.
  ///
  /// @hidden
  public Map<DropReason, Long> lastMinuteDrops() {
    return latestRates.minuteDrops();
  }

  /// Returns the rates between the last two samples, or empty if there is only one. Thread-safe.
  public Optional<Rates> lastSecond() {
    return latestRates.second();
  }

  /// Returns the rates over the last 60 sampling intervals, which is about a minute, or over all
  /// intervals if there are fewer. Returns empty if there is only one sample. Thread-safe.
  public Optional<Rates> lastMinute() {
    return latestRates.minute();
  }
}
