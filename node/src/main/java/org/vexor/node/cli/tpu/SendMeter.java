package org.vexor.node.cli.tpu;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.vexor.tpu.send.LossReason;
import org.vexor.tpu.send.Origin;
import org.vexor.tpu.send.SendAttempt;
import org.vexor.tpu.send.TpuTarget;
import org.vexor.tpu.send.TransactionSender;

/// Sends transactions once, and records their queueing and acknowledgement times. Thread-safe.
public final class SendMeter {
  private static final int SIGNIFICANT_DIGITS = 3;

  /// The highest value that the histograms can record. Longer times are recorded as this value.
  private static final long MAX_RECORDABLE_NS = TimeUnit.MINUTES.toNanos(5);

  private final Histogram queueingTimes =
      new ConcurrentHistogram(MAX_RECORDABLE_NS, SIGNIFICANT_DIGITS);
  private final Histogram acknowledgementTimes =
      new ConcurrentHistogram(MAX_RECORDABLE_NS, SIGNIFICANT_DIGITS);

  private final LongAdder delivered = new LongAdder();

  private static void record(Histogram histogram, long ns) {
    histogram.recordValue(Math.clamp(ns, 0, MAX_RECORDABLE_NS));
  }

  /// Queues a transaction for each of `targets`.
  void send(TransactionSender sender, byte[] transaction, List<TpuTarget> targets) {
    var isDelivered = new AtomicBoolean();
    for (TpuTarget target : targets) {
      sender.send(
          new SendAttempt(target, transaction, Origin.LOCAL, /* isRetry= */ false) {
            @Override
            protected void onSent(long queueTimeNs) {
              record(queueingTimes, queueTimeNs);
            }

            @Override
            protected void onAcknowledged(long latencyNs) {
              record(acknowledgementTimes, latencyNs);
              delivered.add(isDelivered.getAndSet(true) ? 0 : 1);
            }

            @Override
            protected void onLost(LossReason reason, String detail) {} // the sender counts it
          });
    }
  }

  /// Returns the number of transactions that at least one target has acknowledged.
  long delivered() {
    return delivered.sum();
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
