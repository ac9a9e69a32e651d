package org.vexor.node.cli.tpu;

import java.util.concurrent.TimeUnit;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.vexor.solana.Signature;
import org.vexor.tpu.send.SendListener;
import org.vexor.tpu.send.TpuTarget;

/// Records the queueing time and the acknowledgement time of transactions. Thread-safe.
public final class SendMeter implements SendListener {
  private static final int SIGNIFICANT_DIGITS = 3;

  /// The highest value that the histograms can record. Longer times are recorded as this value.
  private static final long MAX_RECORDABLE_NS = TimeUnit.MINUTES.toNanos(5);

  private final Histogram queueingTimes =
      new ConcurrentHistogram(MAX_RECORDABLE_NS, SIGNIFICANT_DIGITS);
  private final Histogram acknowledgementTimes =
      new ConcurrentHistogram(MAX_RECORDABLE_NS, SIGNIFICANT_DIGITS);

  private static void record(Histogram histogram, long ns) {
    histogram.recordValue(Math.clamp(ns, 0, MAX_RECORDABLE_NS));
  }

  @Override
  public void sent(Signature signature, TpuTarget target, long queueTimeNs) {
    record(queueingTimes, queueTimeNs);
  }

  @Override
  public void acknowledged(Signature signature, TpuTarget target, long latencyNs) {
    record(acknowledgementTimes, latencyNs);
  }

  /// Returns the times from queueing a transaction to writing it to a QUIC stream, in nanoseconds.
  public Histogram queueingTimes() {
    return queueingTimes;
  }

  /// Returns the times from writing a transaction to a QUIC stream to the server's acknowledgement,
  /// in nanoseconds.
  public Histogram acknowledgementTimes() {
    return acknowledgementTimes;
  }
}
