package org.vexor.quic;

import java.util.concurrent.TimeUnit;

/// Limits a connection's datagrams to the rate that its path delivers, while the path keeps losing
/// many packets (RFC 8084). quiche's BBR alone can keep sending twice that rate into a shallow
/// queue: it ignores loss in its start-up phase, which an application-limited sender does not
/// leave. Not thread-safe.
final class CircuitBreaker {
  /// More loss than this is taken for congestion.
  private static final double MAX_LOSS = 0.05;

  /// Fewer lost bytes, about eight packets, may be a single burst.
  private static final long MIN_LOST_BYTES = 10_000;

  /// The limit rises by this share after the first sample without congestion, by twice as much
  /// after the second, and so on.
  private static final double GROWTH = 0.05;

  private static final long MIN_SAMPLE_NS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Pacer pacer;
  private long sampleStartNs;
  private long sampleNs;
  private long lastSentBytes;
  private long lastLostBytes;
  private int cleanSamples = 1;

  /// Whether the last sample lowered the limit, so that this one has the losses of the old rate.
  private boolean isSettling;

  /// @param pacer paces the datagrams; its rate is the limit
  CircuitBreaker(Pacer pacer, long nowNs) {
    this.pacer = pacer;
    sampleStartNs = nowNs;
  }

  boolean isSampleDue(long nowNs) {
    return nowNs - sampleStartNs >= sampleNs;
  }

  /// Adjusts the limit from the connection's totals.
  void sample(long sentBytes, long lostBytes, long rttNs, long nowNs) {
    long sent = sentBytes - lastSentBytes;
    long lost = lostBytes - lastLostBytes;
    double elapsedNs = (double) Math.max(1, nowNs - sampleStartNs);
    lastSentBytes = sentBytes;
    lastLostBytes = lostBytes;
    sampleStartNs = nowNs;
    sampleNs = Math.max(MIN_SAMPLE_NS, 2 * rttNs);
    if (isSettling) {
      isSettling = false;
    } else if (lost < MIN_LOST_BYTES || lost <= MAX_LOSS * (double) sent) {
      cleanSamples = Math.min(cleanSamples + 1, Short.MAX_VALUE);
      double raised = pacer.bytesPerNs() * (1 + GROWTH * cleanSamples);
      pacer.setBytesPerNs(raised > 2 * (double) sent / elapsedNs ? Pacer.NO_LIMIT : raised);
    } else {
      // One sample alone, such as that of a short outage, sets no limit.
      if (cleanSamples == 0 || pacer.bytesPerNs() != Pacer.NO_LIMIT) {
        long delivered = Math.max(MIN_LOST_BYTES, Math.max(sent - lost, sent / 2));
        pacer.setBytesPerNs((double) delivered / elapsedNs);
        isSettling = true;
      }
      cleanSamples = 0;
    }
  }
}
