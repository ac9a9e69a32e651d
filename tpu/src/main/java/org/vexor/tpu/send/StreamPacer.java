package org.vexor.tpu.send;

/// Keeps the backlog of a throttled connection in the sender, where it can be reordered. A leader
/// acknowledges as many streams as its credit allows, but reads them in order and at its own rate,
/// so a new transaction would wait behind all of them.
///
/// Each MAX_STREAMS frame shows how many streams the leader has read. While acknowledged streams
/// stay unread, this class measures the leader's rate. It then lets the leader catch up, and stays
/// below that rate. Not thread-safe.
final class StreamPacer {
  /// Fewer unread streams do not show that the leader is busy.
  private static final int MIN_UNREAD = 16;

  /// Several of Agave's throttling windows of 100 ms.
  private static final long SAMPLE_NS = 450_000_000;

  /// If no stream is opened for this long, the leader is stalled or idle, which hides its rate.
  private static final long MAX_GAP_NS = 450_000_000;

  /// A shorter wait at the leader is not worth the loss of throughput.
  private static final long MIN_WAIT_NS = 150_000_000;

  /// In a longer pause, a slow leader would look unreachable to the health checks.
  private static final long MAX_PAUSE_NS = 3_000_000_000L;

  private static final long BURST_NS = 20_000_000;

  /// In this time the rate rises to no limit, slowly at first, so that the next backlog stays
  /// short.
  private static final long RATE_LIFETIME_NS = 30_000_000_000L;

  private static final int RATE_PERCENT = 90;

  private long maxCredit;

  /// The same without the initial credit, which Agave 3.0 halves for an unstaked sender.
  private long maxLaterCredit;

  private long streams;
  private long acknowledged;
  private long streamLimit;
  private long sentNs;

  // The start of the sample, which lasts while the leader is busy.
  private boolean isSampling;
  private long sampleLimit;
  private long sampleUnread;
  private long sampleNs;

  private long intervalNs;
  private long dueNs;
  private long measuredNs;

  StreamPacer(long nowNs) {
    dueNs = nowNs;
  }

  /// Reports the connection's state after it has processed packets.
  ///
  /// @param credit how many more streams the leader allows
  /// @param inFlight the unacknowledged streams
  void update(long credit, long inFlight, long nowNs) {
    maxCredit = Math.max(maxCredit, credit);
    isSampling &= nowNs - sentNs <= MAX_GAP_NS;
    if (streams + credit > streamLimit) {
      boolean wasExhausted = streams == streamLimit;
      maxLaterCredit = streamLimit == 0 ? 0 : Math.max(maxLaterCredit, credit);
      streamLimit = streams + credit;
      long window = wasExhausted ? maxCredit : maxLaterCredit;
      // Only earlier acknowledgements count, since a leader reports what it has read with a delay.
      onGrant(acknowledged - (streamLimit - window), wasExhausted, nowNs);
    }
    acknowledged = streams - inFlight;
  }

  private void onGrant(long unread, boolean wasExhausted, long nowNs) {
    if (!isSampling || unread < MIN_UNREAD) {
      isSampling = unread >= MIN_UNREAD && delayNs(nowNs) <= intervalNs;
      sampleLimit = streamLimit;
      sampleUnread = unread;
      sampleNs = nowNs;
      return;
    }
    long readNs = (nowNs - sampleNs) / (streamLimit - sampleLimit);
    // Otherwise the leader may have been idle between two frames.
    boolean fallsBehind = wasExhausted || unread >= sampleUnread + MIN_UNREAD;
    if (nowNs - sampleNs >= SAMPLE_NS && fallsBehind && unread * readNs >= MIN_WAIT_NS) {
      isSampling = false;
      intervalNs = readNs * 100 / RATE_PERCENT;
      dueNs = nowNs + Math.min(unread * readNs, MAX_PAUSE_NS);
      measuredNs = nowNs;
    }
  }

  /// Returns how long the next stream must wait, or 0 if it may be opened now.
  long delayNs(long nowNs) {
    return Math.max(0, dueNs - nowNs);
  }

  void onSent(long nowNs) {
    streams++;
    sentNs = nowNs;
    double age = (double) (nowNs - measuredNs) / RATE_LIFETIME_NS;
    dueNs =
        nowNs
            + Math.max(dueNs - nowNs, -BURST_NS)
            + (long) (intervalNs * Math.max(0, 1 - age * age * age));
  }
}
