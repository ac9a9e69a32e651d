package org.vexor.tpu.leader;

/// Measures the slot duration over the most recent slots. Not thread-safe.
final class SlotDuration {
  /// The number of samples, enough to average out bursts and skipped leader windows.
  private static final int MAX_SAMPLES = 64;

  /// The minimum number of slots that a measurement must span. With fewer, the assumed duration is
  /// more accurate than the measured one.
  private static final int MIN_SLOTS = 16;

  /// The bounds of the slot duration. Clusters use 200 to 400 ms (SIMD-0525), so a measurement
  /// outside the bounds indicates an outage and is clamped.
  private static final long MIN_NS = 100_000_000L;

  private static final long MAX_NS = 1_000_000_000L;

  /// A ring buffer of the sampled slots; `sampleTimesNs` has the time at which each was reported.
  private final long[] slots = new long[MAX_SAMPLES];

  private final long[] timesNs = new long[MAX_SAMPLES];
  private int count;
  private long slotNs;
  private boolean isMeasured;

  SlotDuration(long assumedNs) {
    slotNs = assumedNs;
  }

  void addSample(long slot, long nowNs) {
    slots[count % MAX_SAMPLES] = slot;
    timesNs[count % MAX_SAMPLES] = nowNs;
    count++;
    int first = count > MAX_SAMPLES ? count % MAX_SAMPLES : 0;
    long span = slot - slots[first];
    if (span >= MIN_SLOTS) {
      isMeasured = true;
      slotNs = Math.clamp((nowNs - timesNs[first]) / span, MIN_NS, MAX_NS);
    }
  }

  /// Sets the duration, unless it has been measured.
  void assume(long assumedNs) {
    if (!isMeasured) {
      slotNs = Math.clamp(assumedNs, MIN_NS, MAX_NS);
    }
  }

  /// Discards the samples. Call it when the slot number has jumped, so that no measurement spans
  /// the jump.
  void clearSamples() {
    count = 0;
  }

  long slotNs() {
    return slotNs;
  }
}
