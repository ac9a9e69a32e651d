package org.vexor.tpu.send;

/// Keeps the backlog of a throttled connection in the sender, where it can be reordered. A leader
/// acknowledges as many streams as its credit allows, but reads them in order and at its own rate,
/// so a new transaction would wait behind all of them. This class measures that rate while the
/// credit is exhausted, lets the leader catch up, and then stays below the rate. Not thread-safe.
final class StreamPacer {
  /// Longer than Agave's throttling window of 100 ms, the first of which is only partly observed.
  private static final long SETTLE_NS = 150_000_000;

  private static final long SAMPLE_NS = 450_000_000;

  /// A leader that grants no credit for this long is stalled, which says nothing about its rate.
  private static final long MAX_GAP_NS = 300_000_000;

  /// A shorter wait at the leader is not worth the loss of throughput.
  private static final long MIN_BACKLOG_NS = 200_000_000;

  /// In a longer pause, a slow leader would look unreachable to the health checks.
  private static final long MAX_PAUSE_NS = 3_000_000_000L;

  private static final long BURST_NS = 20_000_000;
  private static final long RATE_LIFETIME_NS = 30_000_000_000L;
  private static final int RATE_PERCENT = 90;

  private long maxCredit;
  private long streams;

  /// The count of streams and the time at the latest exhaustion, and at the start of the sample.
  private Mark exhausted;

  private Mark sampleStart;
  private long settledNs;
  private long intervalNs;
  private long dueNs;
  private long pacedUntilNs;

  private record Mark(long streams, long atNs) {}

  StreamPacer(long nowNs) {
    exhausted = new Mark(0, nowNs);
    sampleStart = exhausted;
    settledNs = nowNs + SETTLE_NS;
    pacedUntilNs = nowNs;
  }

  void onCredit(long credit) {
    maxCredit = Math.max(maxCredit, credit);
  }

  /// Reports that a stream could not be opened.
  ///
  /// @param inFlight the unacknowledged streams. If those use the credit, the path is the limit.
  void onCreditExhausted(long inFlight, long nowNs) {
    if (streams == exhausted.streams) {
      return;
    }
    if (nowNs - exhausted.atNs > MAX_GAP_NS || inFlight > maxCredit / 2) {
      settledNs = nowNs + SETTLE_NS;
    }
    exhausted = new Mark(streams, nowNs);
    if (sampleStart.atNs - settledNs < 0) {
      sampleStart = exhausted;
    } else if (nowNs - sampleStart.atNs >= SAMPLE_NS) {
      long readNs = (nowNs - sampleStart.atNs) / (streams - sampleStart.streams);
      sampleStart = exhausted;
      if (maxCredit * readNs >= MIN_BACKLOG_NS) {
        intervalNs = readNs * 100 / RATE_PERCENT;
        dueNs = nowNs + Math.min(maxCredit * readNs, MAX_PAUSE_NS);
        pacedUntilNs = nowNs + RATE_LIFETIME_NS;
      }
    }
  }

  /// Returns how long the next stream must wait, or 0 if it may be opened now.
  long delayNs(long nowNs) {
    return nowNs - pacedUntilNs < 0 ? Math.clamp(dueNs - nowNs, 0, pacedUntilNs - nowNs) : 0;
  }

  void onSent(long nowNs) {
    streams++;
    dueNs = nowNs + Math.max(dueNs - nowNs, -BURST_NS) + intervalNs;
  }
}
