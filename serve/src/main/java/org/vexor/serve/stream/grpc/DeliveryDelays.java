package org.vexor.serve.stream.grpc;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/// The node's own delay: from the arrival of the shred that completed a transaction to its write to
/// a subscriber's connection. Each write is one sample. Thread-safe.
public final class DeliveryDelays {
  /// The upper bounds of the buckets, from 100 µs to 1 s.
  public static final List<Long> BOUNDS_NS =
      LongStream.of(100, 200, 350, 500, 750, 1_000, 2_000, 5_000, 10_000, 100_000, 1_000_000)
          .map(TimeUnit.MICROSECONDS::toNanos)
          .boxed()
          .toList();

  /// The samples since the start.
  ///
  /// @param upTo for each of [#BOUNDS_NS], the number of samples that do not exceed it
  public record Counts(List<Long> upTo, long count, double sumNs) {}

  /// The percentiles of the last 30 to 60 s, in microseconds.
  public record Recent(long p50Us, long p99Us) {}

  private static final int DIGITS = 2;
  private static final long MAX_US = TimeUnit.MINUTES.toMicros(2);
  private static final int HALF_WINDOW_SECONDS = 30;

  private final Recorder recorder = new Recorder(MAX_US, DIGITS);
  private final Histogram total = new Histogram(MAX_US, DIGITS);
  private final Histogram window = new Histogram(MAX_US, DIGITS);
  private final Histogram halfWindow = new Histogram(MAX_US, DIGITS);
  private long seconds;

  /// Adds a sample without blocking.
  void record(long delayNs) {
    recorder.recordValue(Math.clamp(TimeUnit.NANOSECONDS.toMicros(delayNs), 0, MAX_US));
  }

  /// Publishes the new samples.
  synchronized void everySecond() {
    Histogram samples = recorder.getIntervalHistogram();
    List.of(total, window, halfWindow).forEach(histogram -> histogram.add(samples));
    if (++seconds % HALF_WINDOW_SECONDS == 0) {
      halfWindow.copyInto(window);
      halfWindow.reset();
    }
  }

  /// Empty if there was no write recently.
  public synchronized Optional<Recent> recent() {
    return window.getTotalCount() == 0
        ? Optional.empty()
        : Optional.of(new Recent(window.getValueAtPercentile(50), window.getValueAtPercentile(99)));
  }

  public synchronized Counts counts() {
    return new Counts(
        BOUNDS_NS.stream()
            .map(ns -> total.getCountBetweenValues(0, TimeUnit.NANOSECONDS.toMicros(ns)))
            .toList(),
        total.getTotalCount(),
        total.getMean() * total.getTotalCount() * TimeUnit.MICROSECONDS.toNanos(1));
  }
}
